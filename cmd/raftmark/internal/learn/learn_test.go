package learn

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/clusterview"
	"github.com/raftmark/raftmark/raft"
)

// allScenes returns the scenes of all lessons. A scene is a scripted Raft simulation that yields one frame per step.
func allScenes() (scenes []scene) {
	for _, l := range lessons() {
		scenes = append(scenes, l.Scenes...)
	}
	return scenes
}

// runQuery calls Answer with a URL query, and decodes the reply.
func runQuery(t testing.TB, query string) (a answer) {
	t.Helper()
	if err := json.Unmarshal(Answer(query), &a); err != nil {
		t.Fatal(err)
	}
	return a
}

// sceneFrames returns two lists for a scene: the frames that have an explanation, and all frames.
func sceneFrames(t *testing.T, id string) (explainedFrames, allFrames []frame) {
	t.Helper()
	a := runQuery(t, "scene="+id)
	if a.Error != "" {
		t.Fatal(a.Error)
	}
	return slices.DeleteFunc(slices.Clone(a.Frames), func(f frame) bool { return f.Say == "" }), a.Frames
}

// formatNodes formats each node as role initial, term, log terms and commit index. For example, "l2:12/1" is a leader
// in term 2, with log entries from terms 1 and 2, and commit index 1. The initial d means down, and + means learner.
func formatNodes(f frame) string {
	var nodeStates []string
	for _, n := range f.Nodes {
		nodeState := fmt.Sprintf("%.1s%d:", strings.Replace(n.Role, "learner", "+", 1), n.Term)
		for _, termRange := range n.Log {
			nodeState += fmt.Sprint(termRange.Term)
		}
		nodeStates = append(nodeStates, fmt.Sprintf("%s/%d", nodeState, n.Commit))
	}
	return strings.Join(nodeStates, " ")
}

func TestScenesRunToCompletion(t *testing.T) {
	for _, c := range allScenes() {
		explainedFrames, allFrames := sceneFrames(t, c.ID)
		want := len(slices.DeleteFunc(slices.Clone(c.story), func(b beat) bool { return b.say == "" }))
		last := allFrames[len(allFrames)-1]
		if len(explainedFrames) != want || last.Say == "" || allFrames[0].Say == "" {
			t.Errorf("%s: got %d explanations, want %d, and the first and last of the %d frames must have one; final state: %s",
				c.ID, len(explainedFrames), want, len(allFrames), formatNodes(last))
		}
		if last.Violation != "" && c.ID != "direct-switch" {
			t.Errorf("%s: %s", c.ID, last.Violation)
		}
		for step, f := range allFrames {
			if strings.Contains(f.Say, "{") {
				t.Errorf("%s: the explanation %q has an unfilled placeholder", c.ID, f.Say)
			}
			if f.Say != "" {
				t.Logf("%s %d: %s | %.70s", c.ID, step, formatNodes(f), f.Say)
			}
		}
	}
}

// Each case gives a scene, the index of one of its explanations, and the cluster state that this explanation describes.
func TestSceneStatesMatchExplanations(t *testing.T) {
	for _, c := range []struct {
		scene       string
		explanation int
		want        string
	}{
		{"state-machine", 7, "l1:1111/4 f1:1111/4 f1:1111/4"},
		{"election", 1, "f0:/0 f0:/0 f0:/0 c1:/0 f0:/0"},
		{"election", 4, "f1:1/1 f1:1/1 f1:1/1 l1:1/1 f1:1/1"},
		{"no-pre-vote", 2, "l1:1/1 f1:1/1 c3:1/1"},
		{"no-pre-vote", 3, "f3:1/1 f1:1/1 c3:1/1"},
		{"replication", 2, "l1:11/2 f1:11/1 f1:11/1 f1:11/1 f1:1/1"},
		{"slow-follower", 1, "l1:111111/6 f1:111111/4 f1:111/1"},
		{"crashed-follower", 2, "l1:1111/4 f1:1111/4 f1:1/1"},
		{"crashed-follower", 3, "l1:1111/4 f1:1111/4 f1:1111/4"},
		{"crashed-leader", 4, "f1:1111/2 l2:112/3 f2:112/3"},
		{"crashed-leader", 5, "f2:112/3 l2:112/3 f2:112/3"},
		{"figure-7", 4, "l8:11144556668/11" + strings.Repeat(" f8:11144556668/11", 6)},
		{"election-restriction", 3, "d1:11/1 f2:11/2 c2:1/1"},
		{"election-restriction", 4, "d1:11/1 l3:113/3 f3:113/3"},
		{"figure-8", 1, "l2:12/1 f2:12/1 f2:1/1 f2:1/1 f2:1/1"},
		{"figure-8", 2, "d2:12/1 f3:12/1 f3:1/1 f3:1/1 l3:13/1"},
		{"figure-8", 4, "l4:124/1 f4:12/1 f4:12/1 f4:12/1 d3:13/1"},
		{"figure-8", 6, "f5:135/3 f5:135/3 f5:135/3 f5:135/3 l5:135/3"},
		{"figure-8e", 2, "d4:124/1 f5:124/1 f5:124/1 f5:1/1 c5:13/1"},
		{"figure-8e", 3, "d4:124/1 l6:1246/4 f6:1246/4 f6:1246/4 f6:1246/4"},
		{"direct-switch", 2, "l2:12/1 f2:1/1 f2:11/1 f2:11/1 l2:112/1"},
		{"joint-consensus", 3, "l2:112/2 f2:11/2 f2:111/2 f2:111/2 c2:111/2"},
		{"joint-consensus", 6, "l2:11222/5 f2:11222/5 f2:11222/5 f2:11222/5 f2:11222/5"},
	} {
		if explainedFrames, _ := sceneFrames(t, c.scene); formatNodes(explainedFrames[c.explanation]) != c.want {
			t.Errorf("%s: %q\n got %s\nwant %s", c.scene, explainedFrames[c.explanation].Say,
				formatNodes(explainedFrames[c.explanation]),
				c.want)
		}
	}
}

// The scene replays Figure 8 of the Raft paper.
func TestFigure8LeaderDoesNotCommitOldEntryOnMajority(t *testing.T) {
	explainedFrames, _ := sceneFrames(t, "figure-8")
	if nodes := explainedFrames[4].Nodes; nodes[2].Progress.Match != 2 || nodes[3].Progress.Match != 2 ||
		nodes[0].Commit != 1 {
		t.Errorf("got follower progress %+v and %+v, and commit index %d; want match index 2 for both, and commit index 1",
			nodes[2].Progress, nodes[3].Progress, nodes[0].Commit)
	}
}

func TestSplitVoteElectsNoLeaderInFirstTerm(t *testing.T) {
	explainedFrames, allFrames := sceneFrames(t, "split-vote")
	var votes []raft.NodeID
	for _, n := range explainedFrames[2].Nodes {
		votes = append(votes, n.Vote)
	}
	if !slices.Equal(votes, []raft.NodeID{1, 1, 4, 4, 0}) {
		t.Errorf("got votes %v, want two for node 1 and two for node 4", votes)
	}
	for _, f := range allFrames {
		if strings.Contains(formatNodes(f), "l1:") {
			t.Fatalf("term 1 has a leader: %s", formatNodes(f))
		}
	}
}

func TestPreVoteKeepsTheLeader(t *testing.T) {
	_, allFrames := sceneFrames(t, "pre-vote")
	for _, f := range allFrames {
		if f.Nodes[0].Role != "leader" || f.Nodes[2].Term != 1 {
			t.Fatalf("got %s, want node 1 to lead term 1 throughout", formatNodes(f))
		}
	}
}

func TestBatchingAndPipeliningAreFaster(t *testing.T) {
	for id, want := range map[string]string{
		"stop-and-wait": "42 steps and 12 messages",
		"batching":      "14 steps and 4 messages",
		"pipelining":    "12 steps and 12 messages",
	} {
		if explainedFrames, _ := sceneFrames(t, id); !strings.Contains(explainedFrames[1].Say, want) {
			t.Errorf("%s: got explanation %q, want it to contain %s", id, explainedFrames[1].Say, want)
		}
	}
}

// The scene switches directly from the old to the new membership, without joint consensus.
func TestDirectSwitchViolatesElectionSafety(t *testing.T) {
	a := runQuery(t, "scene=direct-switch")
	last := len(a.Frames) - 1
	if a.Frames[last].Violated != a.Properties[0].Name || a.Frames[last-1].Violated != "" {
		t.Errorf("got the violation %q, want %q in the last frame only", a.Frames[last].Violation, a.Properties[0].Name)
	}
}

func TestElectionTimersCountDown(t *testing.T) {
	_, allFrames := sceneFrames(t, "election")
	if initialTimer, laterTimer := allFrames[0].Nodes[0].Timer, allFrames[5].Nodes[0].Timer; initialTimer != 1 ||
		laterTimer <= 0 || laterTimer >= initialTimer {
		t.Errorf("the remaining fraction of the election timeout went from %v to %v, want it to start at 1 and decrease",
			initialTimer, laterTimer)
	}
}

// The query parameter "do" lists the user's actions, each in the form STEP.VERB.ARGUMENTS.
func TestActionLeavesEarlierFramesUnchanged(t *testing.T) {
	scriptedFrames := runQuery(t, "scene=figure-7").Frames
	framesWithAction := runQuery(t, "scene=figure-7&do=8.crash.1").Frames
	for step := range 8 {
		if formatNodes(scriptedFrames[step]) != formatNodes(framesWithAction[step]) ||
			scriptedFrames[step].Say != framesWithAction[step].Say {
			t.Fatalf("step %d differs before the action", step)
		}
	}
	if slices.ContainsFunc(framesWithAction[8:], func(f frame) bool { return f.Say != "" }) {
		t.Error("the scripted explanations continue after the user's action")
	}
	// The action resumes the paused timers, so another node becomes leader.
	if finalState := formatNodes(framesWithAction[len(framesWithAction)-1]); !strings.HasPrefix(finalState, "d") ||
		!strings.Contains(finalState, " l") {
		t.Errorf("got final state %s, want node 1 down and another node as leader", finalState)
	}
}

func TestDroppedMessageDoesNotArrive(t *testing.T) {
	message := runQuery(t, "scene=replication").Frames[0].Messages[0]
	frames := runQuery(t, fmt.Sprint("scene=replication&do=0.drop.", message.ID)).Frames
	want := message
	want.Lost = true
	if got := frames[0].Messages[0]; !reflect.DeepEqual(got, want) || frames[3].Nodes[message.To-1].Last != 1 {
		t.Errorf("got message %+v and state %s, want the message lost and its entry missing on the follower", got,
			formatNodes(frames[3]))
	}
	if slices.ContainsFunc(frames[len(frames)-1].Nodes, func(n clusterview.Node) bool { return n.Applied != 2 }) {
		t.Errorf("got final state %s, want all nodes to apply the entry after the leader resends it",
			formatNodes(frames[len(frames)-1]))
	}
}

func TestInvalidQueries(t *testing.T) {
	for query, want := range map[string]string{
		"scene=x":                        `unknown scene "x"`,
		"do=%":                           "read the address",
		"do=1":                           `unknown verb ""`,
		"do=1.crash":                     "crash takes 1 arguments",
		"do=1.crash.4":                   "a node must be 1 to 3",
		"do=401.heal":                    "the step must be 0 to 400",
		"do=5.heal_4.heal":               "the step must be 5 to 400",
		"do=" + repeatedWriteActions(61): "61 actions, want at most 60",
	} {
		if a := runQuery(t, query); !strings.Contains(a.Error, want) || a.Frames != nil {
			t.Errorf("%s: got %q, want %q", query, a.Error, want)
		}
	}
}

func repeatedWriteActions(n int) string { return strings.Repeat("0.write.1_", n-1) + "0.write.1" }

func TestCodeLinksReferToExistingFunctions(t *testing.T) {
	for _, c := range allScenes() {
		for _, link := range c.Code {
			name, function, _ := strings.Cut(link, ":")
			file, err := parser.ParseFile(token.NewFileSet(), "../../../../raft/"+name, nil, parser.SkipObjectResolution)
			if err != nil || !slices.ContainsFunc(file.Decls, func(d ast.Decl) bool {
				f, ok := d.(*ast.FuncDecl)
				return ok && f.Name.Name == function
			}) {
				t.Errorf("%s: raft/%s has no function %s (%v)", c.ID, name, function, err)
			}
		}
	}
}

// checkQueryResult fails the test if a query yields too many frames or a safety violation. The scene direct-switch is
// exempt from the safety check, because it demonstrates an unsafe membership change.
func checkQueryResult(t *testing.T, query string) {
	var a answer
	a.Lessons = lessons()
	if a.play(query) != nil {
		return
	}
	if last := a.Frames[len(a.Frames)-1]; last.Violation != "" && a.Scene != "direct-switch" {
		t.Errorf("%s: %s", query, last.Violation)
	}
	if len(a.Frames) > actionStepMax+freeSteps+1 {
		t.Errorf("%s: got %d frames, which exceeds the maximum", query, len(a.Frames))
	}
}

func TestRandomActionsAreSafe(t *testing.T) {
	verbs := []string{"write", "write", "crash", "restart", "restart", "timeout", "slow", "fast", "isolate", "cut", "heal"}
	for _, c := range allScenes() {
		for seed := range uint64(3) {
			random := rand.New(rand.NewPCG(seed, 0))
			step := 0
			var actions []string
			for range 40 {
				step += random.IntN(5)
				verb := verbs[random.IntN(len(verbs))]
				action := fmt.Sprint(step, ".", verb)
				for range arity[verb] {
					action += fmt.Sprint(".", 1+random.IntN(c.voters+c.joining))
				}
				actions = append(actions, action)
			}
			query := "scene=" + c.ID + "&do=" + strings.Join(actions, "_")
			checkQueryResult(t, query)
			if seed == 0 && (runQuery(t, query).Error != "" || !bytes.Equal(Answer(query), Answer(query))) {
				t.Errorf("%s: the query failed, or its result is not deterministic", query)
			}
		}
	}
}

func FuzzAnswer(f *testing.F) {
	f.Add("do=" + repeatedWriteActions(actionsMax))
	for _, c := range allScenes() {
		f.Add("scene=" + c.ID + "&do=3.crash.1_4.cut.2.3_9.restart.1_9.timeout.2_12.drop.20_20.heal_30.write.2")
	}
	f.Fuzz(checkQueryResult)
}
