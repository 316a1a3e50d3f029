package main

import (
	"errors"
	"os"
	"time"

	"bugs/kit"
)

// A pool of one connection, which is nil until it is needed.
var pool = make(chan *kit.Connection, 1)

func lookUp(user string) (profile string, err error) {
	var connection *kit.Connection
	select {
	case connection = <-pool:
	case <-time.After(time.Second):
		return "", errors.New("the pool is exhausted")
	}
	defer func() { pool <- connection }()
	if connection == nil {
		if connection, err = kit.Connect("profiles"); err != nil {
			return "", err
		}
	}
	profile, err = connection.Call(user)
	if err != nil && (kit.Fixed || !os.IsTimeout(err)) {
		connection.Close()
		connection = nil
	}
	return profile, err
}

func main() {
	if os.Args[1] == "profiles" {
		kit.Serve(func(user string) (string, error) { return "profile-" + user, nil })
	} else {
		pool <- nil
		kit.Serve(lookUp)
	}
}
