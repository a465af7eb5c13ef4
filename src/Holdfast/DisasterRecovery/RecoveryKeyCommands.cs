using System.CommandLine;
using System.Text.Json.Serialization;
using Holdfast.Agent.Trust;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Keys;
using Holdfast.Linux.Files;
using Holdfast.Linux.Mounts;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary><c>holdfast recover key</c>. The private key never leaves this process, except into the user's file.</summary>
internal static class RecoveryKeyCommands
{
    public static VerbGroup Create() =>
        new(
            "key",
            "Manage the recovery key, which seals the cluster's secrets in manifests and machine backups.",
            "holdfast recover key create /dev/shm/office.key",
            "holdfast recover key set /dev/shm/office.key"
        )
        {
            Generate(),
            Set(),
            Show(),
            Verify(),
            Remove(),
        };

    private static Argument<string> KeyFile() =>
        new("FILE") { Description = "The file with the private key, or /dev/stdin." };

    private static Verb Generate()
    {
        var file = new Argument<string>("FILE") { Description = "A new file for the private key." };
        return new Verb(
            "create",
            "Write a new private recovery key to a file. It needs no cluster and changes none.",
            "holdfast recover key create /dev/shm/office.key"
        )
        {
            file,
        }.Does(
            (run, _) =>
            {
                var (path, key) = (run.Get(file), RecoveryKey.Generate());
                WriteNew(path, $"Holdfast recovery key {key.Fingerprint}\n{key.ExportPrivateKey()}");
                run.Report.Result(
                    new RecoveryKeyFile(path, key.Fingerprint),
                    RecoveryKeyJson.Default.RecoveryKeyFile,
                    _ =>
                        run.Report.Line(
                            $"The recovery key {key.Fingerprint} is in {path}, and nowhere else.\n"
                                + "Store copies outside the cluster and apart from the vault's password. "
                                + "Then activate it with 'holdfast recover key set'."
                        )
                );
                return Task.CompletedTask;
            }
        );
    }

    private static Verb Set()
    {
        var file = KeyFile();
        var saved = new Option<bool>("--saved")
        {
            Description = "Confirm that the private key is stored outside the cluster, instead of being asked.",
        };
        var replace = new Option<bool>("--replace")
        {
            Description = "Replace the current key. Older snapshots still need that one.",
        };
        return new Verb(
            "set",
            "Seal new manifests and machine backups to a recovery key. The cluster gets only its public half.",
            "holdfast recover key set /dev/shm/office.key",
            "holdfast recover key set /dev/stdin --saved --replace"
        )
        {
            file,
            saved,
            replace,
            new Option<bool>(Confirmation.OptionName, "-y")
            {
                Description = "No effect: only --saved confirms that the key is stored.",
            },
        }
            .Destructive()
            .Does(
                async (run, stop) =>
                {
                    var path = run.Get(file);
                    var key = Read(path) is [var only]
                        ? only
                        : throw new UsageException(
                            "recovery-key-ambiguous",
                            $"'{path}' has several keys.",
                            "Name a file with one."
                        );
                    if (run.IsDryRun)
                    {
                        DryRun.Show(
                            run,
                            await CredentialPreviews.SetRecoveryKeyAsync(
                                run.Agent,
                                key.Fingerprint,
                                run.Get(replace),
                                stop
                            )
                        );
                        return;
                    }

                    if (!run.Get(saved) && (run.Json || !run.Surroundings.CanAsk))
                        throw new UsageException(
                            "confirmation-required",
                            "Without the private key, lost nodes cannot be recovered from new backups. Nothing was changed.",
                            "Store it outside the cluster, then add --saved."
                        );
                    Confirmation.Ask(
                        run,
                        saved,
                        $"Without the key {key.Fingerprint}, lost nodes cannot be recovered from new backups. Is it stored outside the cluster?"
                    );

                    var current = run.Get(replace) ? await run.Agent.CallAsync(RecoveryKeyApi.Get, stop) : null;
                    var request = new SetRecoveryKeyRequest(key.PublicKeyPem, Saved: true, current?.Fingerprint);
                    run.Report.Done(await run.Agent.CallAsync(RecoveryKeyApi.Set.At(key.Fingerprint), request, stop));
                    if (MountTable.Containing(path) is { FileSystem: not ("tmpfs" or "ramfs" or "devtmpfs" or "proc") })
                        run.Report.Warn(
                            "The key file is on a disk. Remove it from this machine, or a backup may put it into the vault."
                        );
                }
            );
    }

    private static Verb Show() =>
        new Verb(
            "show",
            "Show the fingerprints of the current and former recovery keys.",
            "holdfast recover key show"
        ).Does((run, stop) => run.ShowAsync(RecoveryKeyApi.Get, status => Write(status, run.Report), stop));

    private static Verb Verify()
    {
        var file = KeyFile();
        return new Verb(
            "verify",
            "Check that a saved copy has the cluster's current recovery key. Exits with 4 if not.",
            "holdfast recover key verify /dev/shm/office.key"
        )
        {
            file,
        }.Does(
            async (run, stop) =>
            {
                var path = run.Get(file);
                var keys = Read(path);
                var current = await RequireCurrentAsync(run, stop);
                if (keys.All(key => key.Fingerprint != current))
                    throw new HoldfastException(
                        ErrorKind.Conflict,
                        "recovery-key.wrong",
                        $"The cluster's recovery key is {current}, but '{path}' has only {string.Join(", ", keys)}.",
                        "If that key is lost, set a new one with --replace, and back up again at once."
                    );
                run.Report.Result(new RecoveryKeyFile(path, current), RecoveryKeyJson.Default.RecoveryKeyFile, _ =>
                    run.Report.Line($"{path} has the cluster's recovery key {current}.")
                );
            }
        );
    }

    private static Verb Remove()
    {
        var yes = Confirmation.Option();
        return new Verb(
            "remove",
            "Stop sealing new manifests and machine backups. Sealed ones still need the key.",
            "holdfast recover key remove"
        )
        {
            yes,
        }
            .Destructive()
            .Does(
                async (run, stop) =>
                {
                    var current = await RequireCurrentAsync(run, stop);
                    if (run.IsDryRun)
                    {
                        DryRun.Show(
                            run,
                            $"Would stop sealing new manifests and machine backups to recovery key {current}."
                        );
                        return;
                    }

                    Confirmation.Ask(
                        run,
                        yes,
                        "The vault's password will give root access to the cluster. Remove the key?"
                    );
                    run.Report.Done(await run.Agent.CallAsync(RecoveryKeyApi.Remove.At(current), stop));
                }
            );
    }

    private static IReadOnlyList<RecoveryKey> Read(string path) =>
        RecoveryKey.ParsePrivate(PemFile.Read(path), $"'{path}'");

    private static async Task<string> RequireCurrentAsync(Invocation run, CancellationToken stop) =>
        (await run.Agent.CallAsync(RecoveryKeyApi.Get, stop)).Fingerprint
        ?? throw new HoldfastException(
            ErrorKind.NotFound,
            "recovery-key.not-set",
            "The cluster has no recovery key.",
            "Set one with 'holdfast recover key set'."
        );

    // An existing file may be the only copy of another key.
    private static void WriteNew(string path, string text)
    {
        try
        {
            var options = new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            };
            using var stream = new FileStream(path, options);
            stream.Write(System.Text.Encoding.ASCII.GetBytes(text));
            stream.Flush(flushToDisk: true);
            DurableFolder.Sync(Path.GetDirectoryName(stream.Name)!, ifSupported: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery-key.not-written",
                $"The key cannot be written to '{path}': {error.Message}",
                "Name a file that does not exist yet, in a writable directory.",
                error
            );
        }
    }

    private static void Write(RecoveryKeyStatus status, Report report)
    {
        if (status.Fingerprint is null)
            report.Line(
                "The cluster has no recovery key, so the password of a vault with its manifest or machine backups gives root access to it."
            );
        if (status is { Fingerprint: null, Former: [] })
            return;
        var table = new TextTable("KEY", "FINGERPRINT", "SINCE", "UNTIL");
        if (status is { Fingerprint: { } current, Since: { } since })
            table.Row("current", current, Phrases.Instant(since), Phrases.Nothing);
        foreach (var former in status.Former)
            table.Row("former", former.Fingerprint, Phrases.Instant(former.Since), Phrases.Instant(former.Until));
        table.Write(report.Out, report.Palette, report.Width);
    }
}

internal sealed record RecoveryKeyFile(string File, string Fingerprint);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RecoveryKeyFile))]
internal sealed partial class RecoveryKeyJson : JsonSerializerContext;
