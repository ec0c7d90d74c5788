#!/bin/sh
# Usage: prune-results.sh SITE
# Reduces the output of raftmark publish to what is committed. It deletes the HTML pages, their style sheets, the
# digests and the CSV files of the charts, which make site renders again. It updates the links in the Markdown files
# and the checksums to match.
set -eu
cd "$1"
sum=sha256sum
command -v $sum >/dev/null || sum='shasum -a 256'
rendered='(^|/)(index\.html|results\.html|raftmark\.css|digest\.jsonl|figures/[^/]+\.(csv|png))$'

names=$(cut -c 67- SHA256SUMS)
for name in $(echo "$names" | grep -E "$rendered"); do
	rm -f "$name"
done
for name in $(echo "$names" | grep '\.md$'); do
	# The index links to the HTML pages of the trends, the comparisons and the caveats.
	sed -e 's|^Files: .*\[data\](\(figures/[^)]*\))$|Data: `\1`, which `make site` renders.|' \
		-e 's|/report/index\.html#|/report/report.md#|' \
		-e 's|](trends/index\.html)|](trends/README.md)|' \
		-e 's|](\(compare/[^/)]*\)/index\.html)|](\1/compare.md)|' "$name" >"$name.tmp"
	mv "$name.tmp" "$name"
done
echo "$names" | grep -vE "$rendered" | xargs $sum >SHA256SUMS.tmp
mv SHA256SUMS.tmp SHA256SUMS
