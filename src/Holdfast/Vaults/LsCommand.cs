using System.CommandLine;
using Holdfast.Blocks.ImageFiles;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Mounts;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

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
        var inside = new InsideImageOptions();
        return filter.AddTo(access.AddTo(inside.AddTo(new Verb("ls", "List the files in a snapshot.", "holdfast ls latest --vault /srv/vault", "holdfast ls -l latest:/srv/www --vault /srv/vault") { name, directory, details, recursive })))
            .Does(async (run, cancellationToken) =>
            {
                var image = inside.Read(run);
                await using var opened = await access.OpenAsync(run, cancellationToken);
                var browser = new SnapshotBrowser(
                    await opened.ReadableAsync(cancellationToken), run.Report.Warn, run.Surroundings.Time);
                var which = await filter.ReadAsync(run, [run.Get(name)], cancellationToken);
                var nodes = browser.ListAsync(SnapshotChoice.Parse(run.Get(name)), which, run.Get(directory),
                    run.Get(recursive), image, cancellationToken);
                var isIncomplete = false;
                await foreach (var found in nodes)
                {
                    isIncomplete |= found.Node.IsUnreadable;
                    if (found.Node.IsUnreadable) run.Report.Warn(ImageNodes.LeftOut(found.Path, found.Node));
                    else NodeText.Show(run, found, run.Get(details));
                }

                if (isIncomplete)
                {
                    throw new HoldfastException(ErrorKind.Conflict, "snapshot.listing-incomplete",
                        "The listing lacks what could not be read.", "The warnings name it.");
                }
            });
    }
}
