package trials

import (
	"context"
	"math"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/adminhttp"
)

// drawTimeout bounds the requests that set the followers' draws.
const drawTimeout = time.Second

// electionDraws returns the quantiles of the followers' election timeouts in each trial. They depend only on the
// arguments, so the runs of a round get the same ones.
//
// The quantiles of one trial are independent and uniform, as the nodes' own are, so ties are as likely. Only the
// trials of a kind depend on each other: their lowest quantiles, which decide the outage, are stratified. Each has its
// own random offset within its stratum. A mean is therefore unbiased, and varies no more than with independent trials.
func electionDraws(seed uint64, kinds []string, followers int) [][]float64 {
	// The strata have their own source, so that clusters of different sizes share them too.
	strata, others := rand.New(rand.NewPCG(seed, 0x73747261)), rand.New(rand.NewPCG(seed, 0x6f746872))
	trialsOf := map[string][]int{}
	for trial, kind := range kinds {
		trialsOf[kind] = append(trialsOf[kind], trial)
	}

	draws := make([][]float64, len(kinds))
	for _, kind := range slices.Compact(slices.Sorted(slices.Values(kinds))) {
		trials := trialsOf[kind]
		for i, stratum := range strata.Perm(len(trials)) {
			share := (float64(stratum) + strata.Float64()) / float64(len(trials))
			draws[trials[i]] = drawsAboveMinimum(others, 1-math.Pow(1-share, 1/float64(followers)), followers)
		}
	}
	return draws
}

// drawsAboveMinimum returns n uniform quantiles, on the condition that they have the given minimum.
func drawsAboveMinimum(random *rand.Rand, minimum float64, n int) []float64 {
	draws := make([]float64, n)
	for i, follower := range random.Perm(n) {
		draws[follower] = minimum
		if i > 0 {
			draws[follower] += (1 - minimum) * random.Float64()
		}
	}
	return draws
}

// setElectionDraws gives the quantiles to the followers, in the order of their IDs. Other systems keep their own draws.
// So does a node that refuses the request, such as one of an earlier release: its draw has the same distribution.
func (r *trials) setElectionDraws(ctx context.Context, quantiles []float64) {
	nodes := r.Cluster.Own()
	if nodes == nil || len(quantiles) == 0 {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, drawTimeout)
	defer cancel()

	leader, _ := sut.LeaderOf(r.Look(ctx))
	for _, node := range nodes.Nodes() {
		if uint64(node.ID()) == leader.Node || len(quantiles) == 0 {
			continue
		}
		draw := server.ElectionDrawRequest{Quantile: quantiles[0]}
		quantiles = quantiles[1:]
		_ = adminhttp.Call(ctx, node.AdminClient(), http.MethodPost, node.AdminAddr(), "/election/draw", draw, &draw)
	}
}
