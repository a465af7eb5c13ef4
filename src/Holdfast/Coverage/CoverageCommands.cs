using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Jobs;
using Holdfast.Contracts;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Coverage;

/// <summary><c>holdfast coverage</c></summary>
internal static class CoverageCommands
{
    public static Verb Create() =>
        new Verb(
            "coverage",
            "Show what holds data and whether it is protected. Exits with 4 if a gap is open.",
            "holdfast coverage",
            "holdfast coverage --json"
        )
        {
            Protect(),
            Accept(),
            Withdraw(),
        }.Does(
            async (run, cancellationToken) =>
            {
                var report = await CallAsync(
                    run,
                    () => run.Agent.CallAsync(CoverageApi.Get, cancellationToken),
                    cancellationToken
                );
                run.Report.Result(report, _ => CoverageText.Write(report, run.Report));
                return (int)(report.Summary.OpenGaps > 0 ? ExitCode.Conflict : ExitCode.Ok);
            }
        );

    private static Verb Protect()
    {
        var item = Item();
        var vault = new Option<string>("--vault")
        {
            Description = "The registered vault to back up to.",
            HelpName = "NAME",
            Required = true,
        };
        var timeout = new DurationOption(
            "--timeout",
            "How long to wait for the backup before giving up with exit code 7.",
            TimeSpan.FromHours(24)
        );
        return new Verb(
            "protect",
            "Create a daily backup policy for an item, and run its first backup.",
            "holdfast coverage protect database:orders --vault office"
        )
        {
            item,
            vault,
            timeout,
        }.Does(
            async (run, cancellationToken) =>
            {
                var request = new ProtectItemRequest(run.Get(item), run.Get(vault));
                var result = await CallAsync(
                    run,
                    () => run.Agent.CallAsync(CoverageApi.Protect, request, cancellationToken),
                    cancellationToken
                );
                run.Report.Info(result.Message);
                run.Report.WarnAll(result.Warnings);
                if (result.Jobs.Count == 0)
                    throw new HoldfastException(
                        ErrorKind.Conflict,
                        "coverage.no-job",
                        $"Policy {result.Policy} has no backup job, so nothing was backed up.",
                        $"See 'holdfast policy show {result.Policy}'."
                    );

                foreach (var job in result.Jobs)
                {
                    var started = await run.Agent.RunFreshAsync(job, cancellationToken);
                    if (started.Warning is { } warning)
                        run.Report.Warn(warning);
                    await RunJobCommand.UntilOverAsync(run, job, started.Run, run.Get(timeout), cancellationToken);
                    run.Report.Info($"Job {job} completed run {started.Run}.");
                }

                run.Report.Result(result, _ => { });
            }
        );
    }

    private static Verb Accept()
    {
        var item = Item();
        var reason = new Option<string>("--reason")
        {
            Description = "Why the gap is acceptable.",
            HelpName = "TEXT",
            Required = true,
        };
        return new Verb(
            "accept",
            "Accept the current gaps of an item, until they close. They stay listed, but raise no alert.",
            "holdfast coverage accept disk:build/cache --reason \"rebuilt on demand\""
        )
        {
            item,
            reason,
        }.Does(
            async (run, cancellationToken) =>
            {
                var request = new AcceptGapRequest(run.Get(item), run.Get(reason));
                run.Report.Done(
                    await CallAsync(
                        run,
                        () => run.Agent.CallAsync(CoverageApi.Accept, request, cancellationToken),
                        cancellationToken
                    )
                );
            }
        );
    }

    private static Verb Withdraw()
    {
        var item = Item();
        return new Verb(
            "withdraw",
            "Withdraw the acceptance of an item's gaps.",
            "holdfast coverage withdraw disk:build/cache"
        )
        {
            item,
        }.Does(
            async (run, cancellationToken) =>
            {
                var request = new WithdrawAcceptanceRequest(run.Get(item));
                run.Report.Done(
                    await CallAsync(
                        run,
                        () => run.Agent.CallAsync(CoverageApi.Withdraw, request, cancellationToken),
                        cancellationToken
                    )
                );
            }
        );
    }

    private static Argument<string> Item() =>
        new("ITEM") { Description = "The item as KIND:NAME, or its name if that is unique." };

    /// <summary>Tells how to add the management service if the cluster has none.</summary>
    private static async Task<T> CallAsync<T>(Invocation run, Func<Task<T>> call, CancellationToken cancellationToken)
    {
        try
        {
            return await call();
        }
        catch (HoldfastException away) when (away.Code == "management.away")
        {
            var cluster = await run.Agent.CallAsync(ClusterApi.Get, cancellationToken);
            if (cluster.Roles.Any(role => role.Name == ManagementRole.Name.Value))
                throw;
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "coverage.no-management",
                "Coverage is unknown: it needs the management service, and this cluster has none.",
                ManagementRole.AddHint
            );
        }
    }
}
