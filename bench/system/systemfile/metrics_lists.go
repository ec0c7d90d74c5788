package systemfile

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
	"github.com/raftmark/raftmark/bench/system/product"
)

// The bounds of a stored list.
const itemsMax, itemBytesMax = 256, 200

type listSpec struct {
	Post     string `yaml:"post" doc:"The path that returns a JSON object for a POST without a body."`
	Field    string `yaml:"field" doc:"The field of that object with the list."`
	Requires string `yaml:"requires" doc:"A field that every valid reply has, even if the list is omitted."`
	Name     string `yaml:"name" doc:"The field that identifies an element. The default is the whole element."`
	Address  string `yaml:"address" doc:"The field with a member's URL for clients, or with a list of them."`
	Started  string `yaml:"started" doc:"The field that is set once a member has started."`
	Learner  string `yaml:"learner" doc:"The field that is set if a member does not vote."`
}

// list is a compiled listSpec.
type list struct {
	listSpec
	request *request
}

// lists implements [scrape.Source.Lists]. It omits a list that the member does not return, for example because the
// request needs a login.
func (c *cluster) lists(ctx context.Context, i int) map[scraped.List][]scraped.Item {
	all := map[scraped.List][]scraped.Item{}
	for name, l := range c.metrics.lists {
		elements, err := c.readList(ctx, l, c.nodes[i])
		if err != nil {
			continue
		}

		all[name] = []scraped.Item{}
		for _, element := range elements {
			fields, _ := element.(map[string]any)
			isSet := func(field string) bool { v := fields[field]; return v != nil && v != false && v != "" }
			if l.Name != "" {
				element = fields[l.Name]
			}
			text := c.hide(strings.Join(strings.Fields(fmt.Sprint(element)), " "))
			all[name] = append(all[name], scraped.Item{
				Name:      shorten(text, itemBytesMax),
				Unstarted: l.Started != "" && !isSet(l.Started),
				Learner:   isSet(l.Learner),
			})
		}
	}

	return all
}

// readList returns the elements of a node's list.
func (c *cluster) readList(ctx context.Context, l list, n product.Node) ([]any, error) {
	x, err := c.ask(ctx, l.request, c.scope(n), n)
	if err == nil {
		err = x.failure(x.check())
	}
	if err != nil {
		return nil, err
	}

	var reply map[string]any
	err = json.Unmarshal([]byte(x.reply.Body), &reply)
	elements, ok := reply[l.Field].([]any)
	omitted := reply != nil && reply[l.Field] == nil // servers omit an empty list
	if err != nil || (!ok && !omitted) || (l.Requires != "" && reply[l.Requires] == nil) {
		return nil, x.failure(x.unexpected(", want a list in the field " + l.Field))
	}
	return elements[:min(len(elements), itemsMax)], nil
}
