package plumbing

// The HTTP API (docs/reference/contract.md). It passes each valid request to Raft.

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

var (
	registerPattern    = regexp.MustCompile(`^/registers/([^/]*)(/cas)?$`)
	idempotencyPattern = regexp.MustCompile(`^(.+)/([0-9]{1,15})$`)
	etagPattern        = regexp.MustCompile(`^"([0-9]{1,15})"$`)
)

type api struct {
	raft     Handlers
	features []string
}

// endpoint returns the body of the response, which may be a problem.
type endpoint func(request *http.Request) any

// accepted is the body of a response with the status 202.
type accepted struct{}

func serveClients(listener net.Listener, raft Handlers, features []string) {
	must(http.Serve(listener, api{raft, features}))
}

func (a api) ServeHTTP(writer http.ResponseWriter, request *http.Request) {
	status, contentType := http.StatusOK, "application/json"
	body := a.route(request)
	switch body := body.(type) {
	case problem:
		status, contentType = body["status"].(int), "application/problem+json"
	case accepted:
		status = http.StatusAccepted
	case Configuration:
		writer.Header().Set("ETag", fmt.Sprintf(`"%d"`, body.Index))
	}
	writer.Header().Set("Content-Type", contentType)
	writer.WriteHeader(status)
	io.WriteString(writer, ToJSON(body))
}

// route does not use http.ServeMux, which would redirect a request for the key ".." instead of rejecting it.
func (a api) route(request *http.Request) any {
	path := request.URL.EscapedPath()
	var byMethod map[string]endpoint
	switch register := registerPattern.FindStringSubmatch(path); {
	case register != nil && register[2] != "":
		byMethod = map[string]endpoint{"POST": withKey(register[1], a.compareAndSet)}
	case register != nil:
		byMethod = map[string]endpoint{"GET": withKey(register[1], a.read), "PUT": withKey(register[1], a.write)}
	case path == "/status":
		byMethod = map[string]endpoint{"GET": a.status}
	case path == "/snapshot":
		byMethod = map[string]endpoint{"POST": withToken(a.withFeature("snapshot", a.snapshot))}
	case path == "/membership":
		byMethod = map[string]endpoint{
			"GET": a.withFeature("membership", a.membership),
			"PUT": withToken(a.withFeature("membership", a.change)),
		}
	default:
		return newProblem("not-found", "there is no "+path+" here")
	}
	if serve := byMethod[strings.Replace(request.Method, "HEAD", "GET", 1)]; serve != nil {
		return serve(request)
	}
	return newProblem("method-not-allowed", path+" does not support "+request.Method)
}

func withKey(encodedKey string, serve func(*http.Request, string) any) endpoint {
	return func(request *http.Request) any {
		key, invalid := keyOf(encodedKey)
		if invalid != nil {
			return invalid
		}
		return serve(request, key)
	}
}

func withToken(serve endpoint) endpoint {
	return func(request *http.Request) any {
		if invalid := authorize(request); invalid != nil {
			return invalid
		}
		return serve(request)
	}
}

func (a api) withFeature(feature string, serve endpoint) endpoint {
	return func(request *http.Request) any {
		if !slices.Contains(a.features, feature) {
			return newProblem("unsupported", "this node does not list the feature "+feature)
		}
		return serve(request)
	}
}

func (a api) status(*http.Request) any {
	var body json.RawMessage
	event(func() {
		status := a.raft.Status()
		more := object{"id": Me, "features": a.features, "leader": nameOrNull(status.Leader)}
		if slices.Contains(a.features, "membership") {
			config := a.raft.Membership()
			more["voters"], more["learners"], more["configIndex"] = config.Voters, config.Learners, config.Index
			if status.Role == Follower {
				status.Role = followerRole(config)
			}
		}
		body = json.RawMessage(merge(more, status))
	})
	return body
}

func followerRole(config Configuration) Role {
	switch {
	case slices.Contains(config.Voters, Me), config.Joint != nil && slices.Contains(config.Joint.Outgoing, Me):
		return Follower
	case slices.Contains(config.Learners, Me):
		return "learner"
	default:
		return "idle"
	}
}

func (a api) read(_ *http.Request, key string) any {
	return outcomeOf(func(client *Client) { a.raft.OnRead(key, client) })
}

func (a api) write(request *http.Request, key string) any {
	values, invalid := valuesOf(request, "value")
	if invalid != nil {
		return invalid
	}
	return a.submit(request, Command{Op: "write", Key: key, Value: *values["value"]})
}

func (a api) compareAndSet(request *http.Request, key string) any {
	values, invalid := valuesOf(request, "from", "to")
	if invalid != nil {
		return invalid
	}
	return a.submit(request, Command{Op: "cas", Key: key, From: values["from"], Value: *values["to"]})
}

func (a api) submit(request *http.Request, command Command) any {
	if header := request.Header.Values("Idempotency-Key"); header != nil {
		parts := idempotencyPattern.FindStringSubmatch(header[0])
		if parts == nil {
			return newProblem("bad-request", "Idempotency-Key must be a client and a number, such as c7/42")
		}
		command.ClientID, command.Sequence = parts[1], int(numberOf(parts[2]))
	}
	return outcomeOf(func(client *Client) { a.raft.OnWrite(command, client) })
}

func (a api) snapshot(*http.Request) any {
	event(a.raft.TakeSnapshot)
	return accepted{}
}

func (a api) membership(*http.Request) any {
	var config Configuration
	event(func() { config = a.raft.Membership() })
	return config
}

func (a api) change(request *http.Request) any {
	const advice = "If-Match must have the ETag of GET /membership"
	etag := request.Header.Get("If-Match")
	if etag == "" {
		return newProblem("precondition-required", advice)
	}
	members, invalid := membersOf(request)
	if invalid != nil {
		return invalid
	}
	index := etagPattern.FindStringSubmatch(etag)
	if index == nil {
		return newProblem("stale-configuration", advice)
	}
	return outcomeOf(func(client *Client) { a.raft.OnChange(members, int(numberOf(index[1])), client) })
}
