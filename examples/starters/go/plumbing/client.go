package plumbing

import "time"

const clientTimeout = 10 * time.Second

var statusOf = map[string]int{
	"bad-request":            400,
	"unauthorized":           401,
	"not-found":              404,
	"method-not-allowed":     405,
	"change-in-progress":     409,
	"stale-configuration":    412,
	"too-large":              413,
	"unsupported-media-type": 415,
	"precondition-required":  428,
	"unsupported":            501,
	"not-leader":             503,
	"maybe":                  504,
}

// problem is the body of an error response (docs/reference/contract.md).
type problem object

func newProblem(kind, title string) problem {
	status, isKnown := statusOf[kind]
	if !isKnown {
		panic("there is no error response of the type " + kind)
	}
	return problem{"type": kind, "title": title, "status": status}
}

// Client is a request that waits for its response. Only the first response counts.
type Client struct {
	deliver func(outcome any)
	isDone  bool
}

// Respond reports that the request took effect. It takes a Result, or a Configuration after a membership change.
func (c *Client) Respond(result any) {
	c.finish(result)
}

// NotLeader reports that the request did not take effect and never will. The client may try leader, unless it is "".
func (c *Client) NotLeader(leader string) {
	response := newProblem("not-leader", "this node is not the leader")
	response["leader"] = nameOrNull(leader)
	c.finish(response)
}

// Maybe reports that the outcome is unknown. A request gets this response by itself after clientTimeout.
func (c *Client) Maybe() {
	c.finish(newProblem("maybe", "the request may or may not take effect"))
}

// Reject refuses a membership change: "change-in-progress", "stale-configuration" or "unsupported".
func (c *Client) Reject(kind string) {
	c.finish(newProblem(kind, "the request was rejected"))
}

func (c *Client) IsWaiting() bool {
	return !c.isDone
}

func (c *Client) finish(outcome any) {
	if c.IsWaiting() {
		c.isDone = true
		c.deliver(outcome)
	}
}

// outcomeOf passes a new client to Raft, and waits for its result or problem.
func outcomeOf(handler func(*Client)) any {
	outcomes := make(chan any, 1)
	client := &Client{deliver: func(outcome any) { outcomes <- outcome }}
	event(func() { handler(client) })
	timer := time.AfterFunc(clientTimeout, func() { event(client.Maybe) })
	defer timer.Stop()
	return <-outcomes
}
