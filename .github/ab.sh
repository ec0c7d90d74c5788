#!/usr/bin/env bash
# The step of action.yml, which defines the AB_ variables. It builds the action's own raftmark, and runs raftmark ab.
set -euo pipefail

# The job's Go version and build settings are meant for its own project. This function runs in a subshell, so the
# builds under test keep them. With GOTOOLCHAIN=auto, an older Go downloads the version that raftmark's go.mod needs.
build_raftmark() (
	unset GOOS GOARCH GOEXPERIMENT GO111MODULE
	export GOTOOLCHAIN=auto GOWORK=off CGO_ENABLED=0 GOFLAGS='-trimpath -buildvcs=false'

	if [[ $(go env GOTOOLCHAIN) != auto ]]; then # Go is missing, or too old to know this variable
		echo "::error title=raftmark ab::The action needs Go 1.21 or later on the PATH. Run actions/setup-go before it."
		exit 1
	fi
	go build -C "$GITHUB_ACTION_PATH" -o "$1" ./cmd/raftmark
)

work=$(mktemp -d "$RUNNER_TEMP/raftmark-ab.XXXXXX")
build_raftmark "$work/raftmark"

has() { git rev-parse --quiet --verify "$1^{commit}" >/dev/null; }
fetch() { # the first argument applies only to a shallow clone
	[[ $(git rev-parse --is-shallow-repository) == true ]] || shift
	git fetch --quiet --no-tags "$@"
}
# A push can have several commits, so its base is the previous head of the branch. A new branch has none (all zeros),
# so its base is the merge base with the default branch, which is the remote's HEAD.
if [[ -z $AB_BASE && -n ${AB_BEFORE:-} ]]; then
	head=$(git rev-parse HEAD)
	if [[ $AB_BEFORE == *[1-9a-f]* ]]; then
		problem="The commit before the push could not be fetched"
		if has "$AB_BEFORE" || fetch --depth=1 origin "$AB_BEFORE"; then AB_BASE=$AB_BEFORE; fi
	else
		problem="No earlier merge base with the default branch was found"
		if fetch --unshallow origin HEAD "$head" && fork=$(git merge-base FETCH_HEAD HEAD) && [[ $fork != "$head" ]]; then
			AB_BASE=$fork
		fi
	fi
	[[ -n $AB_BASE ]] || echo "::warning title=raftmark ab::$problem, so only the last commit is compared."
fi
AB_BASE=${AB_BASE:-HEAD^}
if [[ $AB_BASE == HEAD^ ]] && ! has HEAD^; then # if the fetch fails, raftmark explains what is missing
	git fetch --quiet --no-tags --depth=2 origin "$(git rev-parse HEAD)" || true
fi

args=(--base="$AB_BASE" --new="$AB_NEW" --budget="$AB_BUDGET" --output="$work/result")
[[ -z $AB_SYSTEM ]] || args+=(--system="$AB_SYSTEM")
[[ -z $AB_BUILD ]] || args+=(--build="$AB_BUILD")
[[ -z $AB_IGNORE ]] || args+=(--ignore="$AB_IGNORE")
set -f # split the limits at white space, without expanding patterns
for limit in $AB_MAX_REGRESSION; do
	args+=(--max-regression="$limit")
done

code=0
"$work/raftmark" ab "${args[@]}" -- "$AB_SCENARIO" || code=$?
echo "exit-code=$code" >>"$GITHUB_OUTPUT"
if [[ -f $work/result/summary.md ]]; then
	echo "directory=$work/result" >>"$GITHUB_OUTPUT"
	cat "$work/result/summary.md" >>"$GITHUB_STEP_SUMMARY"
fi
if [[ $code == 4 && $AB_FAIL_ON_INCONCLUSIVE == false ]]; then
	echo "::warning title=raftmark ab::The comparison is inconclusive. See the job summary."
	code=0
fi
exit "$code"
