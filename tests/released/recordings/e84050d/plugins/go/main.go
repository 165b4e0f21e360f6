// Books an order with its lines, and confirms it.  inboxd/inboxd.go describes each function.
package main

import "example.invalid/plugin/inboxd"

const (
	findCustomer = "SELECT credit_limit FROM customer WHERE id = $1"
	addPurchase  = "INSERT INTO purchase VALUES ($1, $2)"
	addLine      = "INSERT INTO purchase_line VALUES ($1, $2, $3)"
)

// A missing value fails the message, and the next statement returns that error.
func handle(in *inboxd.Context) error {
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
	return in.Publish("", "booked", inboxd.JSON{Value: map[string]any{"id": id, "cents": cents}})
}

func init() {
	inboxd.Register(inboxd.Plugin{
		Version:    "1",
		Handle:     handle,
		Options:    []inboxd.Option{{Name: "max_lines", Type: inboxd.NumberOption, Default: "1000", Help: "the longest order"}},
		Statements: []string{findCustomer, addPurchase, addLine},
		Counters:   map[string]string{"lines": "Lines of orders that were read."},
		Publishes:  true,
	})
}

func main() {}
