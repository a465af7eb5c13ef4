# fish completion for holdfast

# Fails when there are no candidates, so that fish offers file names.
function __holdfast_query
    set -l words (commandline --current-process --cut-at-cursor --tokenize)
    set -l current (commandline --current-token --cut-at-cursor)
    set -l program (string replace --regex '^~/' "$HOME/" -- $words[1])
    command --query $program; or return 1
    set -g __holdfast_candidates ($program completion-candidates -- $words[2..] "$current" 2>/dev/null)
    set -q __holdfast_candidates[1]
end

complete --command holdfast --condition __holdfast_query --no-files --arguments '$__holdfast_candidates'
