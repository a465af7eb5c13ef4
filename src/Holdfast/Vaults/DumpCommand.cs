using System.CommandLine;
using Holdfast.Blocks.ImageFiles;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Mounts;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Browsing;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast dump</c></summary>
internal static class DumpCommand
{
    private const int BufferBytes = 64 * 1024;

    public static Verb Create()
    {
        var (access, filter, name) = (new VaultAccess(), new SnapshotChoiceOptions(), SnapshotChoiceOptions.One());
        var file = new Argument<string>("FILE") { Description = "A file or directory; / for everything. A directory is written as a tar archive (extract with tar --xattrs --acls)." };
        var target = Arguments.Text("--target", "Write to this file instead of standard output.", "FILE");
        target.Aliases.Add("-t");
        var archive = Arguments.Text("--archive", "The format for a directory: tar (the default) or zip.", "FORMAT");
        archive.Aliases.Add("-a");
        archive.AcceptOnlyFromAmong("tar", "zip");
        var inside = new InsideImageOptions();
        return filter.AddTo(access.AddTo(inside.AddTo(new Verb("dump", "Print a file from a snapshot, or a directory as a tar archive.", "holdfast dump latest /etc/hosts --vault /srv/vault", "holdfast dump latest /srv/www --target www.tar --vault /srv/vault") { name, file, target, archive })))
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var insideImage = inside.Read(run);
                await using var opened = await access.OpenAsync(run, cancellationToken);
                var vault = await opened.ReadableAsync(cancellationToken);
                var choice = SnapshotChoice.Parse(run.Get(name));
                var use = insideImage is null ? new SnapshotUse(choice.Path) { Entry = run.Get(file) } : new();
                use = use with { Target = run.Get(target) };
                var which = await filter.ReadAsync(run, [run.Get(name)], cancellationToken);
                var snapshot =
                    await SnapshotFinder.FindAsync(vault, choice, which, use, run.Report.Warn, cancellationToken);
                if (snapshot.HasTag(ReservedTags.Repaired) && use.Target is { } kept && BytePaths.HasContent(kept))
                    throw SnapshotDefects.RepairedOverwrite(snapshot, kept);
                var wanted = $"{choice.Path}/{run.Get(file)}";
                await using var image = insideImage is null ? null : await insideImage.OpenAsync(vault, snapshot, [InsideImage.Rooted(wanted)], run.Report.Warn, run.Surroundings.Time, cancellationToken);
                wanted = image is null ? wanted : await image.ResolveAsync(wanted, explainsLinks: true, cancellationToken);
                HashSet<string> leftOut = [];
                var files = image is null ? null : ImageFileTree.ForDump(image, wanted, text =>
                {
                    if (leftOut.Add(text)) run.Report.Warn(text);
                });
                var (source, root) = (files ?? (IBlobSource)vault, files?.Root ?? snapshot.Tree);
                var node = await TreePath.FindAsync(source, root, wanted, cancellationToken);
                if (node is { Type: not (NodeType.File or NodeType.Directory) }) throw new HoldfastException(ErrorKind.Invalid, "dump.no-content", $"'{run.Get(file)}' is neither a file nor a directory.");
                // An archive would garble the screen, and what a file holds is for whoever asked for it.
                if (run.Surroundings.OutIsTerminal && run.Get(target) is null && node is not { Type: NodeType.File })
                {
                    throw new UsageException("archive-to-terminal", "Refusing to write a tar archive to a terminal.", "Redirect the output, or name a file with --target.");
                }

                if (run.IsDryRun)
                {
                    var content = $"{run.Get(file)} of snapshot {snapshot.ShortId}";
                    DryRun.Show(run, run.Get(target) is { } destination ? FilePreviews.Write(destination, content) : $"Would print {content}.");
                    return;
                }

                // The file is written in place, so the vault must first deliver all of its new content.
                if (run.Get(target) is { } present && BytePaths.HasContent(present)) await WriteAsync(Stream.Null);
                await using var sink = run.Get(target) is { } path ? Create(path) : run.Surroundings.OpenOutput();
                // Not disposed: after a write that failed it would try that once more, and its fault would be the one that is told.
                var output = new BufferedStream(sink, BufferBytes);
                try
                {
                    if (!await WriteAsync(output))
                        run.Report.Warn($"The archive omits the entries that its file {ZipExport.SkippedList} lists.");
                    await output.FlushAsync(cancellationToken);
                }
                catch (IOException full) when (run.Get(target) is { } name)
                {
                    throw new HoldfastException(ErrorKind.Unavailable, "output.not-written", $"'{name}' cannot be written: {full.Message.TrimEnd('.')}.", "The file is incomplete. Free some space, or choose another file.", full);
                }

                if (leftOut.Count > 0) throw new HoldfastException(ErrorKind.Conflict, "restore.incomplete", $"The archive is incomplete. {leftOut.First()}", "Its other files are intact.");
                if (SnapshotDefects.RepairFailure(snapshot, run.Get(target) ?? "standard output") is { } failure)
                    throw failure;

                async Task<bool> WriteAsync(Stream to)
                {
                    if (node is { Type: NodeType.File })
                        await TreeDump.WriteFileAsync(source, node, to, cancellationToken);
                    else if (run.Get(archive) != "zip")
                        await TreeDump.WriteTarAsync(source, node?.Subtree ?? root, to, cancellationToken);
                    else return await ZipExport.WriteAsync(source, node?.Subtree ?? root, to, cancellationToken);
                    return true;
                }
            });
    }

    private static FileStream Create(string path)
    {
        try
        {
            // Backups hold secrets: for the owner alone.
            return BytePaths.Create(path, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, BufferSize = 0, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite });
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(ErrorKind.Invalid, "file.not-written", $"'{path}' cannot be written: {refused.Message}", "Choose another file.", refused);
        }
    }
}
