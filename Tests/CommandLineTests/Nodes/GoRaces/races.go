// Two goroutines move money between two accounts, in the way that the first argument selects.
package main

import (
	"os"
	"sync"
)

var balances = map[int]int{0: 0}

func transfer(from, to *sync.Mutex, done *sync.WaitGroup) {
	from.Lock()
	to.Lock()
	balances[0]++
	to.Unlock()
	from.Unlock()
	done.Done()
}

func main() {
	var a, b, c, d sync.Mutex
	var done sync.WaitGroup
	done.Add(2)
	go transfer(&a, &b, &done)
	switch os.Args[1] {
	case "deadlock":
		go transfer(&b, &a, &done)
	case "map":
		go transfer(&c, &d, &done)
	default:
		go transfer(&a, &b, &done)
	}
	done.Wait()
}
