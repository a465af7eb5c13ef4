using System.CommandLine;
using System.Text.Json.Serialization;
using Holdfast.Blocks.Mounts;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Recoveries;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Recoveries;
using Holdfast.Linux.Fuse;
using Holdfast.Vault.Backends;
using Holdfast.Workers.Recoveries;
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

            var mount = new MountServer(run.ForRecovery(), access.ForRecovery(run), () => filter.Read(run))
            {
                AllowOther = run.Get(allowOther),
                Image = inside.Format.Read(run),
                OnVaultMounted = (vault, path) =>
                    run.Report.Result(new(RecoveryKind.Mount, vault, path), MountJson.Default.VaultMountLine, _ =>
                        PrintMounted(run, "the vault", path)
                    ),
                OnSnapshotMounted = status =>
                    run.Report.Result(status, RecoveryJson.Default.RecoveryStatus, _ =>
                        PrintMounted(run, $"snapshot {status.Snapshots[0][..8]}", status.Location!)
                    ),
            };
            var insideImage = inside.Read(run);
            try
            {
                var path = await PrepareAsync(run, access, run.Get(directory), run.Get(state), cancellationToken);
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

    private static async Task<string> PrepareAsync(
        Invocation run,
        VaultAccess access,
        string directory,
        string? state,
        CancellationToken cancellationToken
    )
    {
        List<(string, string)> needed = [];
        if (VaultUrl.Parse((await access.SelectAsync(run, cancellationToken)).Location) is VaultUrl.Directory vault)
            needed.Add((vault.Path, "the vault"));
        if (state is not null)
            needed.Add((state, "the state directory"));
        return await MountPoint.PrepareAsync(directory, needed, run.Report.Warn);
    }

    private static void PrintMounted(Invocation run, string what, string path) =>
        run.Report.Info($"Mounted {what} on {run.Report.Name(path)}. Press Ctrl-C to unmount it.");
}

/// <summary>The ready line of a mounted vault, which is no recovery and has no status.</summary>
internal sealed record VaultMountLine(RecoveryKind Kind, string Vault, string Location);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(VaultMountLine))]
internal sealed partial class MountJson : JsonSerializerContext;
