using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Completion;

/// <summary><c>holdfast completion</c>, and the internal command that its scripts call.</summary>
internal static class CompletionCommands
{
    private static readonly TimeSpan AgentLimit = TimeSpan.FromSeconds(2);

    public static Verb CreateScript()
    {
        var shell = new Argument<string>("SHELL") { Description = "bash, zsh or fish." };
        shell.AcceptOnlyFromAmong("bash", "zsh", "fish");
        return new Verb(
            "completion",
            "Print a shell completion script. An installation already includes them.",
            "holdfast completion bash > ~/.local/share/bash-completion/completions/holdfast",
            "holdfast completion fish > ~/.config/fish/completions/holdfast.fish"
        )
        {
            shell,
        }.Does(
            async (run, cancellationToken) =>
            {
                var name = $"completion.{run.Get(shell)}";
                using var script = new StreamReader(
                    typeof(CompletionCommands).Assembly.GetManifestResourceStream(name)!
                );
                await run.Surroundings.Out.WriteAsync(await script.ReadToEndAsync(cancellationToken));
            }
        );
    }

    public static Verb CreateCandidates()
    {
        var words = new Argument<string[]>("WORD")
        {
            Description = "The words after 'holdfast'. The last one is completed, and may be empty.",
            Arity = ArgumentArity.OneOrMore,
        };
        return new Verb(
            "completion-candidates",
            "Print the completions of a command line, each with a tab and its description.",
            "holdfast completion-candidates -- role mo"
        )
        {
            words,
        }.Does(
            async (run, cancellationToken) =>
            {
                var position = CompletionPosition.Of(run.Parsed.RootCommandResult.Command, run.Get(words));
                var names = await ListNamesAsync(run, position.Placeholder, cancellationToken);
                foreach (var candidate in position.Candidates(names))
                    run.Report.Line($"{candidate.Word}\t{candidate.Description}");
            }
        );
    }

    private static async Task<IEnumerable<string>> ListNamesAsync(
        Invocation run,
        string? placeholder,
        CancellationToken cancellationToken
    )
    {
        if (placeholder is not ("ROLE" or "NODE" or "JOB"))
            return [];
        try
        {
            run.Agent.AnswerLimit = AgentLimit;
            return placeholder switch
            {
                "ROLE" => (await run.Agent.CallAsync(RoleApi.List, cancellationToken)).Select(role => role.Name),
                "NODE" => (await run.Agent.CallAsync(NodesApi.List, cancellationToken)).Select(node => node.Name),
                _ => (await run.Agent.CallAsync(JobApi.List, cancellationToken)).Select(job => job.Name),
            };
        }
        catch (HoldfastException)
        {
            return []; // The command itself reports a missing agent or permission.
        }
    }
}
