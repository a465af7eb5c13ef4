using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Syncs;

/// <summary>Runs a script in its own namespaces, so that its mounts and processes end with it.</summary>
internal static class IsolatedShell
{
    /// <summary><c>a</c> and <c>b</c> are empty file systems. <c>eventually</c> repeats a command.</summary>
    public static Task<string> RunAsync(string script) =>
        ProductShell.RunAsync(
            $$"""
            cat > script <<'END_OF_SCRIPT'
            eventually() {
              local -; set +x
              local end=$((SECONDS + 120))
              until "$@" 2> /dev/null; do ((SECONDS < end)) || return 1; sleep 0.1; done
            }
            trap 'tail -n 20 *.log' EXIT
            mkdir a b; mount -t tmpfs none a; mount -t tmpfs none b
            {{script}}
            END_OF_SCRIPT
            unshare --mount --net --pid --fork --kill-child --mount-proc bash -ex script
            """
        );
}
