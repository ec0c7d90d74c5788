package clients

import (
	"errors"

	"github.com/raftmark/raftmark/bench/system/clientprocess"
	"github.com/raftmark/raftmark/bench/system/driver"
)

var (
	errClosed  = errors.New("the connection is closed")
	errMissing = clientprocess.WithCode(driver.CodeKeyDoesNotExist, errors.New("the key does not exist"))
	errDiffers = clientprocess.WithCode(driver.CodePreconditionFailed, errors.New("the key has another value"))
)

// unavailable marks the error of a request that definitely had no effect.
func unavailable(err error) error { return clientprocess.WithCode(driver.CodeUnavailable, err) }
