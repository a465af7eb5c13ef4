using System.CommandLine;
using System.Runtime.InteropServices;
using Holdfast.Cli.CommandLine;
using Holdfast.Linux.Native;
using Holdfast.Protection.Reporting;
using Holdfast.Sync.Remote;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Syncs;

/// <summary><c>holdfast sync serve</c></summary>
internal static class SyncServeCommand
{
    private const int MaxPath = 4096;

    public static Verb Create()
    {
        var root = Arguments.Text(
            "--root",
            "Confine clients to this directory. Their paths are relative to it.",
            "DIR"
        );
        var readOnly = new Option<bool>("--read-only") { Description = "Serve only as the source of one-way syncs." };
        return new Verb(
            "serve",
            "Serve a folder on standard input and output. ssh starts it; use it as a forced command to restrict a key.",
            "holdfast sync serve --root /srv/files",
            "holdfast sync serve --root /srv/files --read-only"
        )
        {
            root,
            readOnly,
        }.Does((run, cancellationToken) => ServeAsync(run, run.Get(root), run.Get(readOnly), cancellationToken));
    }

    private static Task ServeAsync(Invocation run, string? root, bool readOnly, CancellationToken cancellationToken)
    {
        var server = new FolderServer
        {
            Root = root is null ? null : Resolve(Utf8Values.RequireUtf8(root, "--root")),
            ReadOnly = readOnly,
            OnWarning = run.Report.Warn,
            Home = run.Surroundings.Environment("HOME"),
        };
        var stream = FolderServer.OpenStandardStreams()
            ?? throw new UsageException(
                "not-connected",
                "'holdfast sync serve' needs a client on its standard input and output.",
                "On the other machine, run 'holdfast sync run SOURCE HOST:PATH'."
            );
        return server.ServeAsync(stream, cancellationToken);
    }

    private static unsafe string Resolve(string root)
    {
        var resolved = stackalloc byte[MaxPath];
        return Directory.Exists(root) && LibC.realpath(root, resolved) != 0
            ? Marshal.PtrToStringUTF8((nint)resolved)!
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "sync.root-missing",
                $"The server's --root {NameText.ForPeople(root)} is not a directory.",
                "Create it, or correct the forced command."
            );
    }
}
