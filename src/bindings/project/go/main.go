// Books an order, and then charges it.  inboxd/inboxd.go describes each function.
package main

import "example.invalid/plugin/inboxd"

const (
	findCustomer = "SELECT credit_limit FROM customer WHERE id = $1"
	addPurchase  = "INSERT INTO purchase VALUES ($1, $2)"
	addLine      = "INSERT INTO purchase_line VALUES ($1, $2, $3)"
	addPayment   = "INSERT INTO payment VALUES ($1, $2)"
)

type Order struct {
	ID       string `json:"id"`
	Customer string `json:"customer"`
	Lines    []Line `json:"lines"`
}

type Line struct {
	Article string `json:"article"`
	Cents   int64  `json:"cents"`
}

type Booked struct {
	Type     string `json:"type"`
	ID       string `json:"id"`
	Customer string `json:"customer"`
	Cents    int64  `json:"cents"`
}

// What needs no Context can be tested by `go test`.  Go does not notice an overflow, so this avoids one.
func total(lines []Line, limit int64) (sum int64, err error) {
	for _, line := range lines {
		if line.Cents < 0 || line.Cents > limit-sum {
			return 0, inboxd.Reject("the order is negative, or over the limit of %d", limit)
		}
		sum += line.Cents
	}
	return sum, nil
}

// A body that does not fit, or a failed statement, is an error, which rolls all of this back.
func book(in *inboxd.Context) error {
	var order Order
	if err := in.Body().Decode(&order); err != nil {
		return err
	}
	in.Count("lines", uint64(len(order.Lines)))
	if int64(len(order.Lines)) > in.Options().Member("max_lines").Int() {
		return inboxd.Reject("the order has too many lines")
	}
	customer, err := in.QueryRow(findCustomer, order.Customer)
	if err != nil {
		return err
	} else if customer.Kind() == inboxd.Null {
		return inboxd.Retry("the customer is not known yet")
	}
	cents, err := total(order.Lines, customer.Member("credit_limit").Int())
	if err != nil {
		return err
	}

	if err := in.Queue(addPurchase, order.ID, order.Customer); err != nil {
		return err
	}
	for _, line := range order.Lines {
		if err := in.Queue(addLine, order.ID, line.Article, line.Cents); err != nil {
			return err
		}
	}
	booked := Booked{"order.booked", order.ID, order.Customer, cents}
	return in.Publish("", in.Options().Member("follow_ups").Text(), booked)
}

// No transaction can undo an outside call, so inboxd records it, and does not repeat it.
func charge(in *inboxd.Context) error {
	var booked Booked
	if in.Body().Decode(&booked) != nil {
		return inboxd.ErrReject
	}
	// Call the provider here, with in.IdempotencyKey("").  Without an answer, return inboxd.Unknown.
	in.Logf(inboxd.Info, "this would charge %d cents at %s", booked.Cents, in.Options().Member("provider").Text())
	return in.SetResult("a receipt")
}

func record(in *inboxd.Context) error {
	return in.Queue(addPayment, in.Body().Member("id").Text(), in.Result())
}

func init() {
	inboxd.Register(inboxd.Plugin{
		Version: "1",
		Routes: map[string]inboxd.Route{
			"order.placed": {Handle: book},
			"order.booked": {Perform: charge, Handle: record},
		},
		Options: []inboxd.Option{
			{Name: "max_lines", Type: inboxd.NumberOption, Default: "1000", Help: "the longest order"},
			{Name: "follow_ups", Type: inboxd.TextOption, Default: "booked", Help: "their queue"},
			{Name: "provider", Type: inboxd.TextOption, Required: true, Help: "where orders are charged"},
		},
		Statements: []string{findCustomer, addPurchase, addLine, addPayment},
		Counters:   map[string]string{"lines": "Lines of orders that were read."},
		Publishes:  true,
	})
}

func main() {}
