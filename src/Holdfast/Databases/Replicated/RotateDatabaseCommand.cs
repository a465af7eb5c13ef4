using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;

namespace Holdfast.Cli.Databases.Replicated;

/// <summary><c>holdfast database rotate</c></summary>
internal static class RotateDatabaseCommand
{
    public static Verb Create()
    {
        var name = SettingsOptions.Name();
        var password = new Option<bool>("--replication-password")
        {
            Description = "Replace the password that members use.",
        };
        var certificates = new Option<bool>("--certificates")
        {
            Description = "Add a new CA, to be given to clients beside the old one.",
        };
        var finish = new Option<bool>("--finish")
        {
            Description = "With --certificates: switch the members to the new CA, and remove the old one.",
        };
        return new Verb(
            "rotate",
            "Rotate a replicated database's replication password or certificates, without an outage.",
            "holdfast database rotate orders --replication-password",
            "holdfast database rotate orders --certificates",
            "holdfast database rotate orders --certificates --finish"
        )
        {
            name,
            password,
            certificates,
            finish,
        }
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var step = (run.Get(password), run.Get(certificates), run.Get(finish)) switch
                    {
                        (true, false, false) => DatabaseRotation.ReplicationPassword,
                        (false, true, false) => DatabaseRotation.BeginCertificates,
                        (false, true, true) => DatabaseRotation.FinishCertificates,
                        _ => throw new UsageException(
                            "options-conflict",
                            "Use --replication-password, --certificates, or --certificates --finish."
                        ),
                    };
                    if (run.IsDryRun)
                    {
                        DryRun.Show(
                            run,
                            await DatabasePreviews.RotateAsync(run.Agent, run.Get(name), step, cancellationToken)
                        );
                        return;
                    }

                    var call = ReplicatedDatabaseApi.Rotate.At(run.Get(name));
                    run.Report.Done(
                        await run.Agent.CallAsync(call, new DatabaseRotateRequest(step), cancellationToken)
                    );
                }
            );
    }
}
