using System.Diagnostics;

namespace Holdfast.Management.Tests.Service;

/// <summary>
/// An ordinary account with a home directory, which exists only in the mount namespace of its programs. It needs root.
/// </summary>
/// <remarks>
/// <c>nobody</c> is no substitute: it has no home, and a user namespace shows every other account as it.
/// </remarks>
internal sealed class TrialAccount : IDisposable
{
    private const string Id = "4242";

    // The home directory has an ACL, as libvirt adds one. The account is also in the group 4711.
    private const string Create = $"""
        chmod 755 .
        mkdir -p dist home/trial/data
        echo 'first draft' >home/trial/data/report.txt
        chown -R {Id}:{Id} home/trial
        chmod 750 home/trial
        setfacl -m user:4711:x home/trial
        (cat /etc/passwd; echo "trial:x:{Id}:{Id}::$PWD/home/trial:/bin/sh") >passwd
        (cat /etc/group; echo 'trial:x:{Id}:'; echo 'project:x:4711:trial') >group
        chmod 644 passwd group
        """;

    // The checkout may be in a directory that only its owner can enter. The CLI finds the development node only on a
    // machine without /run/holdfast.
    private const string Enter = $"""
        mount --bind passwd /etc/passwd
        mount --bind group /etc/group
        mount --bind "$0" dist
        mount -t tmpfs -o mode=755 tmpfs /run
        exec setpriv --reuid {Id} --regid {Id} --init-groups \
          env -i -C home/trial HOME="$PWD/home/trial" PATH=/usr/bin:/bin HOLDFAST_TEST_RUN="$HOLDFAST_TEST_RUN" \
          "$PWD/dist/holdfast" "$@"
        """;

    private readonly TempDirectory _root = new("hft");

    public TrialAccount() =>
        TestProcess.Run(new ProcessStartInfo("sh", ["-ec", Create]) { WorkingDirectory = _root.Path }).Succeeded();

    public string Home => _root["home/trial"];

    /// <summary>Gets a directory of the account that has the file <c>report.txt</c>.</summary>
    public string Data => Path.Join(Home, "data");

    /// <summary>Returns a command of the product, run as the account in its home directory.</summary>
    public ProcessStartInfo Command(params string[] arguments) =>
        new("unshare", ["--mount", "sh", "-ec", Enter, Path.Join(DevService.Root(), "dist"), .. arguments])
        {
            WorkingDirectory = _root.Path,
        };

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public async Task<string> RunAsync(params string[] arguments) =>
        (await TestProcess.RunAsync(Command(arguments))).Succeeded();

    /// <summary>Returns its development node, with the default state directory.</summary>
    public DevService CreateNode(bool isUntouched = false) =>
        new() { IsUntouched = isUntouched, Command = listen => Command("dev", "--listen", listen) };

    public void Dispose() => _root.Dispose();
}
