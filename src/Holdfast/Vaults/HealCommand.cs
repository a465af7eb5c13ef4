using System.CommandLine;
using System.CommandLine.Parsing;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Repository;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault repair --from VAULT</c></summary>
internal static class HealCommand
{
    /// <param name="steps">The subcommands that discard what cannot be healed.</param>
    public static Verb Create(params Verb[] steps)
    {
        var (access, from) = (new VaultAccess(), new OtherVault("--from", "A vault that has a copy of the data."));
        from.Selector.Vault.Aliases.Add("--from-vault");
        var readData = new Option<bool>("--read-data") { Description = "Read every pack to find unknown damage." };
        var apply = new Option<bool>("--apply")
        {
            Description = "Heal also without --from, from the vault's own files.",
        };
        var command = new Verb(
            "repair",
            "Heal a damaged vault from a copy. This only adds files. "
                + "The subcommands discard lost data, and are dry runs unless --apply is given.",
            "holdfast vault repair --from /mnt/second --vault /srv/vault",
            "holdfast vault repair index --vault /srv/vault"
        )
        {
            readData,
            apply,
        };
        command.IsAlsoGroup = true;
        foreach (var step in steps)
        {
            step.Validators.Add(RefuseEarlierOptions);
            command.Add(step);
        }

        return from.AddTo(access.AddTo(command)).Does(RunAsync);

        async Task<int> RunAsync(Invocation run, CancellationToken token)
        {
            var (time, hasSource) = (run.Surroundings.Time, from.Selector.FindLocation(run) is not null);
            if (!hasSource && !run.Get(apply))
                throw new UsageException(
                    "command-missing",
                    "'holdfast vault repair' needs --from VAULT, --apply or a command: index, packs, snapshots.",
                    "Try 'holdfast vault repair --help'."
                );
            await using var source = hasSource ? await from.OpenAsync(run, access, token) : null;
            await using var vault = await LockedVault.OpenAsync(run, access, exclusive: false, token, asItIs: true);
            HealSource[] sources = source is null ? [] : [new(source.Repository.Backend.Location, UseSourceAsync)];
            var meter = new CheckMeter(time);
            var healer = new VaultHealer(vault.Repository, time) { Progress = meter, Warn = run.Report.Warn };
            var options = new CheckOptions { Read = run.Get(readData) ? ReadSubset.All : null };
            var report = await new RunDisplay(run).WhileAsync(
                () => vault.Lock.WhileHeldAsync(stop => healer.RunAsync(options, sources, vault.Lock, stop), token),
                meter.Line
            );
            run.Report.Result(report, KeepingJson.Default.HealReport, _ => Write(run.Report, report));
            if (report.Before.IsSound && options.Read is null)
                run.Report.Warn("File data was not read. To find and heal corrupted packs, add --read-data.");
            return (int)(report.After.IsSound ? ExitCode.Ok : ExitCode.Conflict);

            async Task UseSourceAsync(Func<VaultRepository, CancellationToken, Task> work, CancellationToken stop)
            {
                await using var held = await ReadLock.TakeAsync(source!.Repository, run.Report.Warn, time, stop);
                await work(source.Repository, stop);
            }
        }
    }

    // Options from a response file are not reordered. A step would ignore such a --vault, and repair another vault.
    private static void RefuseEarlierOptions(CommandResult step)
    {
        var parent = (CommandResult)step.Parent!;
        if (
            parent.Command.Options.FirstOrDefault(option => parent.GetResult(option) is { Implicit: false }) is
            { } early
        )
            step.AddError($"{early.Name} cannot come before '{step.Command.Name}'.");
    }

    private static void Write(Report output, HealReport report)
    {
        foreach (var line in report.Lines())
            output.Line(line);
        CheckCommand.Write(
            output,
            report.After with
            {
                PacksRead = report.Before.PacksRead,
                BytesRead = report.Before.BytesRead,
            }
        );
    }
}
