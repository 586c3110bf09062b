package main

import (
	"bytes"
	"context"
	"crypto/subtle"
	"encoding/json/v2"
	"net"
	"net/http"
	"time"
)

// transport calls done once for each request, from another goroutine.
type transport interface {
	send(peer, method string, request, reply any, done func(ok bool))
}

type httpTransport struct {
	config
	client *http.Client
}

func newHTTPTransport(c config) httpTransport {
	dialer := &net.Dialer{Timeout: time.Second}
	pool := &http.Transport{DialContext: dialer.DialContext, MaxIdleConnsPerHost: 4}
	return httpTransport{c, &http.Client{Transport: pool}}
}

func (t httpTransport) send(peer, method string, request, reply any, done func(ok bool)) {
	go func() { done(t.post("http://"+t.addresses[peer]+"/"+method, request, reply)) }()
}

func (t httpTransport) post(url string, request, reply any) bool {
	body := must(json.Marshal(request))
	// Large messages get one more second for each megabyte.
	timeout := max(time.Second, 2*t.electionMax) + time.Duration(len(body))*time.Microsecond
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	r := must(http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body)))
	r.Header.Set("Authorization", "Bearer "+t.token)
	response, err := t.client.Do(r)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK && json.UnmarshalRead(response.Body, reply) == nil
}

func authorized(r *http.Request, token string) bool {
	return subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), []byte("Bearer "+token)) == 1
}

func peerHandler(n *node) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /vote", rpc(n.token, n.handleVote))
	mux.Handle("POST /append", rpc(n.token, n.handleAppend))
	return mux
}

func rpc[Request, Reply any](token string, handle func(Request) Reply) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var request Request
		if !authorized(r, token) {
			problem(w, "unauthorized")
		} else if json.UnmarshalRead(r.Body, &request) != nil {
			problem(w, "bad-request")
		} else {
			respond(w, http.StatusOK, handle(request))
		}
	}
}
