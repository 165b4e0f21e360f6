// Books an order, and then charges it.  inboxd/inboxd.go describes each function.
package main

import "example.invalid/plugin/inboxd"

const (
	findCustomer = "SELECT credit_limit FROM customer WHERE id = $1"
	addPurchase  = "INSERT INTO purchase VALUES ($1, $2)"
	addLine      = "INSERT INTO purchase_line VALUES ($1, $2, $3)"
	addPayment   = "INSERT INTO payment VALUES ($1, $2)"
)

// A missing value fails the message, and the next statement returns that error.
func book(in *inboxd.Context) error {
	order := in.Body()
	id, name, lines := order.Member("id").Text(), order.Member("customer").Text(), order.Member("lines").Items()
	in.Count("lines", uint64(len(lines)))
	if int64(len(lines)) > in.Options().Member("max_lines").Int() {
		return inboxd.Reject("the order has too many lines")
	}
	customer, err := in.QueryRow(findCustomer, name)
	if err != nil {
		return err
	} else if customer.Kind() == inboxd.Null {
		return inboxd.Retry("the customer is not known yet")
	}

	cents, limit := int64(0), customer.Member("credit_limit").Int()
	if err := in.Queue(addPurchase, id, name); err != nil {
		return err
	}
	for _, line := range lines {
		price := line.Member("cents").Int()
		if err := in.Queue(addLine, id, line.Member("article").Text(), price); err != nil {
			return err
		} else if price > limit-cents {
			return inboxd.Reject("the order is over the limit of %d", limit)
		}
		cents += price
	}
	booked := map[string]any{"type": "order.booked", "id": id, "customer": name, "cents": cents}
	return in.Publish("", in.Options().Member("follow_ups").Text(), inboxd.JSON{Value: booked})
}

// No transaction can undo an outside call, so inboxd records it, and does not repeat it.
func perform(in *inboxd.Context) error {
	provider, cents := in.Options().Member("provider").Text(), in.Body().Member("cents").Int()
	if err := in.Err(); err != nil {
		return err
	}
	// Call the provider here, with in.IdempotencyKey("").  Without an answer, return inboxd.Unknown.
	in.Logf(inboxd.Info, "this would charge %d cents at %s", cents, provider)
	return in.SetResult("a receipt")
}

func handle(in *inboxd.Context) error {
	if !in.Options().Has("provider") {
		return book(in)
	}
	return in.Queue(addPayment, in.Body().Member("id").Text(), in.Result())
}

// This runs for each route, with its options.
func check(in *inboxd.Context) error {
	if !in.Options().Has("provider") {
		in.OmitPerform()
	}
	return nil
}

func init() {
	inboxd.Register(inboxd.Plugin{
		Version: "1",
		Check:   check,
		Perform: perform,
		Handle:  handle,
		Options: []inboxd.Option{
			{Name: "max_lines", Type: inboxd.NumberOption, Default: "1000", Help: "the longest order"},
			{Name: "follow_ups", Type: inboxd.TextOption, Default: "booked", Help: "their queue"},
			{Name: "provider", Type: inboxd.TextOption, Help: "where this route charges orders"},
		},
		Statements: []string{findCustomer, addPurchase, addLine, addPayment},
		Counters:   map[string]string{"lines": "Lines of orders that were read."},
		Publishes:  true,
	})
}

func main() {}
