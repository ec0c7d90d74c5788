package product

import (
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/internal/await"
)

// tryEvery is the pause between the attempts of Until.
const tryEvery = 100 * time.Millisecond

// Until calls the function try until it succeeds or returns a [Fatal] error, or until ctx is done. The returned error
// wraps the last failure.
func Until(ctx context.Context, try func() error) error {
	for {
		err := try()
		if err == nil || IsFatal(err) {
			return err
		}
		if ended := await.Pause(ctx, tryEvery); ended != nil {
			return fmt.Errorf("%w: %w", ended, err)
		}
	}
}
