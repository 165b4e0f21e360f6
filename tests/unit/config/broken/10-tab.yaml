# A tab indents the second option.
consumers:
  orders:
    queue: orders
	handler: sql
