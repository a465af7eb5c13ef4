using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Cli.Vaults;
using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Settings;

namespace Holdfast.Cli.Nodes;

/// <summary><c>holdfast node show</c> and <c>holdfast node set</c></summary>
internal static class NodeSettingsCommands
{
    public static Verb Show()
    {
        var node = Arguments.Node();
        return new Verb("show", "Show a node's settings and their defaults.", "holdfast node show b", "holdfast node show b --json") { node }
            .Does((run, cancellationToken) => run.ShowAsync(NodesApi.GetSettings.At(run.Get(node)), answer => Write(answer, run.Report), cancellationToken));
    }

    public static Verb Set()
    {
        var node = Arguments.Node();
        var changes = new Argument<string[]>("NAME=VALUE")
        {
            Description = "description: one line of text. jobs: maximum number of concurrent job runs. bandwidth: upload and download limit per run, in bytes per second, such as 10M; a job's own limit applies if it is lower. "
                + $"diskFreePercent, memoryFreePercent: the node is unhealthy below these values. storeMilliseconds: the node is unhealthy if lease renewals take longer. "
                + "secondAddress: the node's IP address on a second network; set on every node, it keeps roles running while the cluster network is down. "
                + "vote=never: the node is not chosen as a voter, for example at a remote site. "
                + $"power: the fence agent and options that power the node off for 'fence: power'. powerPassword={NodeSettingsEdit.Asked}: the fence device's password, prompted for or read from standard input. '{SettingsEdit.Nothing}' restores a default.",
            Arity = ArgumentArity.OneOrMore,
        };
        return new Verb("set", "Change a node's settings atomically. Changes apply immediately, except to job runs in progress.",
            "holdfast node set b jobs=2 bandwidth=10M", "holdfast node set b \"description=rack 4, backups\"", "holdfast node set b \"power=fence_ipmilan ip=10.0.0.7 username=admin lanplus=1\" powerPassword=-", "holdfast node set b secondAddress=10.1.0.2", "holdfast node set b jobs=none") { node, changes }
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var asked = run.Get(changes).Contains($"powerPassword={NodeSettingsEdit.Asked}") ? await PasswordAsync(run, run.Get(node), cancellationToken) : null;
                var present = await run.Agent.CallAsync(NodesApi.GetSettings.At(run.Get(node)), cancellationToken);
                var wanted = run.Get(changes).Aggregate(present.Settings, (settings, change) => NodeSettingsEdit.Set(settings, change, asked));
                if (run.IsDryRun) DryRun.Show(run, SettingChanges.Between($"node {present.Node}", present.Settings, wanted));
                else run.Report.Done(await run.Agent.CallAsync(NodesApi.PutSettings.At(run.Get(node)), wanted with { Power = await AskSecretOptionsAsync(run, wanted.Power, cancellationToken) }, cancellationToken));
            });
    }

    private static async Task<string> PasswordAsync(Invocation run, string node, CancellationToken cancellationToken) =>
        (run.Surroundings.CanAskSecret ? await SecretPrompt.AskTextAsync(run, $"Password for the fence device of {node}: ", cancellationToken) : await run.Surroundings.In.ReadLineAsync(cancellationToken)) is { Length: > 0 } password ? password
            : throw new UsageException("setting", "No password was given for powerPassword=-.", "Enter it at the prompt, or pass it as one line on standard input.");

    /// <summary>Reads the fence agent's secrets that were given as <c>token=-</c>, so that they are on no command line.</summary>
    private static async Task<string?> AskSecretOptionsAsync(Invocation run, string? power, CancellationToken cancellationToken)
    {
        foreach (var (option, _) in FenceSecrets.Find(power).Where(option => option.Value == NodeSettingsEdit.Asked))
        {
            var secret = run.Surroundings.CanAskSecret
                ? await SecretPrompt.AskTextAsync(run, $"Value of {option}: ", cancellationToken)
                : await run.Surroundings.In.ReadLineAsync(cancellationToken);
            if (string.IsNullOrEmpty(secret) || secret.Any(char.IsWhiteSpace))
                throw new UsageException("setting", $"The value for {option}=- is empty or contains a space.", "Enter it at the prompt, or pass it as one line on standard input.");
            power = FenceSecrets.Replace(power!, (name, value) => name == option ? secret : value);
        }

        return power;
    }

    private static void Write(NodeSettingsAnswer answer, Report report)
    {
        var table = new TextTable("NAME", "DEFAULT", "VALUE");
        foreach (var (name, value, otherwise) in NodeSettingsRules.Texts(answer.Settings).Zip(NodeSettingsRules.Texts(answer.Defaults), (set, usual) => (set.Name, set.Value, usual.Value)).Where(item => answer.Names.Contains(item.Name)))
            table.Row(name, otherwise ?? SettingsEdit.Nothing, Phrases.OrNothing(value));
        table.Write(report.Out, report.Palette, report.Width);
    }
}
