using System.CommandLine;
using Holdfast.Blocks.Mounts;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Linux.Fuse;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Mounts;

/// <summary><c>holdfast mount</c></summary>
internal static class MountCommand
{
    public static Verb Create()
    {
        var (access, filter) = (new VaultAccess { SpillsIndex = true }, new SnapshotChoiceOptions());
        var directory = new Argument<string>("DIR") { Description = "The mount point: an empty directory." };
        var snapshot = Arguments.Text(
            "--snapshot",
            "Mount only this snapshot, and pin it instead of locking the vault. Append :DIR for one directory.",
            "SNAPSHOT"
        );
        var inside = new InsideImageOptions(formatNeedsInside: false);
        var state = Arguments.Text(
            "--state",
            "Keep the pin and the choice of snapshot in this directory, for the next run.",
            "DIR"
        );
        var name = Arguments.Text("--name", "The name in 'holdfast recovery list'.", "NAME");
        var allowOther = new Option<bool>("--allow-other")
        {
            Description = "Let other users read the files that their permissions allow.",
        };
        var verb = new Verb(
            "mount",
            "Mount a vault or a snapshot read-only, until Ctrl-C.",
            "holdfast mount /mnt/vault --vault /srv/vault",
            "holdfast mount /mnt/disk --snapshot latest --inside --vault /srv/vault"
        )
        {
            directory,
            snapshot,
            state,
            name,
            allowOther,
        };
        return filter.AddTo(access.AddTo(inside.AddTo(verb))).Does(RunAsync);

        async Task RunAsync(Invocation run, CancellationToken cancellationToken)
        {
            if (
                run.Get(snapshot) is null
                && ((Option[])[inside.Inside, state, name, .. inside.Format.All]).FirstOrDefault(run.Has) is { } option
            )
                throw new UsageException("invalid", $"{option.Name} needs --snapshot.", "Add --snapshot ID.");
            if (run.Get(state) is "")
                throw new UsageException("invalid", "--state cannot be empty.", "Name a directory.");
            Utf8Values.RequireUtf8(run.Get(directory), "DIR");

            var mount = new MountRun(run, access, filter)
            {
                AllowOther = run.Get(allowOther),
                Image = inside.Format.Read(run),
            };
            var insideImage = inside.Read(run);
            try
            {
                var path = await mount.PrepareAsync(run.Get(directory), run.Get(state), cancellationToken);
                if (run.Get(snapshot) is { } chosen)
                    await mount.ServeSnapshotAsync(
                        path,
                        new(chosen, insideImage, run.Get(state), run.Get(name)),
                        cancellationToken
                    );
                else
                    await mount.ServeVaultAsync(path, cancellationToken);
            }
            catch (FuseMountException error) when (error.Message.Contains("allow_other", StringComparison.Ordinal))
            {
                const string Hint = "Without root, --allow-other needs the line user_allow_other in /etc/fuse.conf.";
                throw MountErrors.From(new(error.Message, Hint));
            }
            catch (FuseMountException error)
            {
                throw MountErrors.From(error);
            }
        }
    }
}
