using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Nodes;

/// <summary><c>holdfast node renew-certificate</c></summary>
internal static class RenewCertificateCommand
{
    public static Verb Create()
    {
        var node = Arguments.Node();
        var token = Arguments.Text(
            "--token",
            "On a node whose certificate has expired: a join token from 'holdfast cluster token'; "
                + "'-' reads it from standard input.",
            "TOKEN"
        );
        var offline = new Option<bool>("--offline")
        {
            Description =
                "On a voter whose certificate or certificate authority has expired, while the cluster has no quorum: "
                + "sign with the key in this voter's copy of the cluster store.",
        };
        return new Verb(
            "renew-certificate",
            "Renew a node's certificate now, without downtime. Certificates also renew automatically.",
            "holdfast node renew-certificate b",
            "holdfast node renew-certificate b --token TOKEN",
            "holdfast node renew-certificate b --offline"
        )
        {
            node,
            token,
            offline,
        }.Does(
            async (run, stop) =>
            {
                var given = run.Get(token);
                if (given is null && !run.Get(offline))
                {
                    run.Report.Done(await run.Agent.CallAsync(NodesApi.RenewCertificate.At(run.Get(node)), stop));
                    return;
                }

                if (given is not null && run.Get(offline))
                    throw new UsageException(
                        "token-and-offline",
                        "--token and --offline cannot be combined.",
                        "Use --token if the cluster has quorum, and --offline if it has none."
                    );
                var secret = given is null ? null : await JoinCommand.ReadTokenAsync(given, run.Surroundings.In, stop);
                var steps = run.Agent.FollowAsync(
                    AgentApi.RenewExpiredCertificate,
                    new RenewExpiredRequest(run.Get(node), secret),
                    stop
                );
                await ProgressView.FollowAsync(run.Report, "Renewing…", steps, stop);
            }
        );
    }
}
