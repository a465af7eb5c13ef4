using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Nodes;

/// <summary><c>holdfast node join</c>: this machine becomes a node.</summary>
internal static class JoinCommand
{
    public const string ClientWarning = "A client holds the cluster's key, so root on it can read every sealed password. To back a machine up without trusting it, use 'holdfast fleet add'.";

    public static Verb Create()
    {
        var token = new Option<string>("--token") { Description = "The join token from 'holdfast cluster token'; '-' reads it from standard input.", HelpName = "TOKEN", Required = true };
        var address = Arguments.Text("--address", "The address at which the other nodes reach this one.", "ADDRESS");
        var node = Arguments.Text("--node", "This node's name. The default is the host name.", "NAME");
        var witness = new Option<bool>("--witness") { Description = "Join as a witness, which votes for quorum but runs no roles. Two members and a witness tolerate one failure." };
        var client = new Option<bool>("--client") { Description = "Join as a backup client, which runs only its own jobs and may sleep or go offline. Root on a client can read every sealed password of the cluster: prefer 'holdfast fleet add'." };
        return new Verb("join", "Join this machine to a cluster.",
            "holdfast node join --token TOKEN --address 10.0.0.12", "holdfast node join --token - --address 10.0.0.13 --witness < token",
            "holdfast node join --token TOKEN --address 10.0.0.77 --client")
        {
            token, address, node, witness, client,
        }.Does(async (run, cancellationToken) =>
        {
            var secret = await ReadTokenAsync(run.Get(token), run.Surroundings.In, cancellationToken);
            var request = new JoinRequest(secret, run.Get(node) ?? Arguments.HostName(), run.Get(address) ?? throw Arguments.AddressMissing(), run.Get(witness), run.Get(client));
            if (request.Client) run.Report.Warn(ClientWarning);
            await ProgressView.FollowAsync(run.Report, "Joining…", run.Agent.FollowAsync(AgentApi.Join, request, cancellationToken), cancellationToken);
        });
    }

    /// <summary>Reads the token '-' from standard input, which keeps the secret out of the process list.</summary>
    public static async Task<string> ReadTokenAsync(string given, TextReader input, CancellationToken cancellationToken)
    {
        var secret = given == "-" ? (await input.ReadLineAsync(cancellationToken))?.Trim() ?? "" : given;
        return secret.Length > 0 ? secret : throw new UsageException(
            "token-missing", "The token is empty.", "Create one on a cluster node: holdfast cluster token.");
    }
}
