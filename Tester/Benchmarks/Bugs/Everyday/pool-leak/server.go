package main

import (
	"errors"
	"time"

	"bugs/kit"
)

var slots = make(chan struct{}, 10)

func query(request string) (string, error) {
	connection, err := kit.Connect("db")
	if err != nil {
		return "", err
	}
	defer connection.Close()
	return connection.Call(request)
}

func handle(request string) (string, error) {
	select {
	case slots <- struct{}{}:
	case <-time.After(time.Second):
		return "", errors.New("the pool is exhausted")
	}
	reply, err := query(request)
	if err != nil {
		if kit.Fixed {
			<-slots
		}
		return "", err
	}
	<-slots
	return reply, nil
}

func main() {
	kit.Serve(handle)
}
