using System.CommandLine;
using Holdfast.Blocks.ImageFiles;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Mounts;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Browsing;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast ls</c></summary>
internal static class LsCommand
{
    public static Verb Create()
    {
        var (access, filter, name) = (new VaultAccess(), new SnapshotChoiceOptions(), SnapshotChoiceOptions.One());
        var directory = new Argument<string?>("DIR") { Description = "List only this directory. Same as SNAPSHOT:DIR.", Arity = ArgumentArity.ZeroOrOne };
        var details = new Option<bool>("--long") { Description = "Show permissions, owner, size and modification time." };
        details.Aliases.Add("-l");
        var recursive = new Option<bool>("--recursive") { Description = "Include the subdirectories of DIR." };
        var inside = InsideOption.Create();
        return filter.AddTo(access.AddTo(new Verb("ls", "List the files in a snapshot.", "holdfast ls latest --vault /srv/vault", "holdfast ls -l latest:/srv/www --vault /srv/vault") { name, directory, details, recursive, inside }))
            .Does(async (run, cancellationToken) =>
            {
                await using var opened = await access.OpenAsync(run, cancellationToken);
                var vault = await opened.LockedAsync(cancellationToken);
                var choice = SnapshotChoice.Parse(run.Get(name));
                var snapshot = await SnapshotFiles.FindAsync(vault, choice, filter.Read(run), LockedVault.LeftOut(run), cancellationToken);
                var path = run.Get(directory) ?? choice.Path;
                await using var image = run.Get(inside) ? await OpenedImage.OpenAsync(vault, snapshot, path, run.Report.Warn, run.Surroundings.Time, cancellationToken) : null;
                var files = image is null ? null : ImageFileTree.ForListing(image);
                var (source, root) = (files ?? (IBlobSource)vault, files?.Root ?? snapshot.Tree);
                var node = await TreePath.FindAsync(source, root, path, cancellationToken);
                var at = "/" + path.Trim('/');
                if (node is { Type: not NodeType.Directory })
                {
                    NodeText.Show(run, new(at, node), run.Get(details));
                    return;
                }

                // All of a snapshot is listed when nothing is named in it; its top is a directory like any other when it is.
                var isAll = node is null && run.Get(directory) is null;
                await foreach (var found in TreePath.WalkAsync(source, node?.Subtree ?? root, at.TrimEnd('/'), isAll || run.Get(recursive), cancellationToken)) NodeText.Show(run, found, run.Get(details));
            });
    }
}
