using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Settings;
using Holdfast.Management.Declarations;

namespace Holdfast.Cli.Declarations;

/// <summary>The options that <c>apply</c> and <c>diff</c> share, and the request that they make.</summary>
internal sealed class ApplyOptions(bool needsFile)
{
    /// <param name="removals">What a preview listed, and the user confirmed.</param>
    public delegate Task<ApplyResponse> Send(bool isDryRun, IReadOnlyList<string>? removals = null);

    public Option<string[]> Files { get; } = ConfigurationInput.Option(needsFile);

    public Option<bool> Prune { get; } =
        new("--prune") { Description = "Also delete everything that the files do not declare. No data is deleted." };

    public Option<string[]> CreateVault { get; } =
        new("--create-vault")
        {
            Description = "Initialize this vault if it is neither registered nor at its location. Can be repeated.",
            HelpName = "NAME",
        };

    /// <summary>Reads the files and their secrets once, so that a preview and its apply send the same.</summary>
    public async Task<Send> ReadAsync(Invocation run, CancellationToken stop)
    {
        var files = await ConfigurationInput.ReadAsync(run, run.Get(Files), stop);
        var objects = new ObjectDocuments(files.Text);

        // Roles and jobs can be applied while the management service is down.
        if (objects.IsEmpty && !run.Get(Prune) && !run.Has(CreateVault))
            return (isDryRun, _) =>
                files.LocateAsync(() => ApplyCommand.ApplyAsync(run.Agent, files.Text, isDryRun, stop));
        if (objects.Problems.Count > 0)
            throw DeclarationErrors.Of(objects.Problems.Select(files.Locate));
        var secrets = LocalSecrets.Read(run, files, objects);
        var request = new ConfigurationRequest(files.Files, secrets, run.Get(CreateVault), run.Get(Prune));
        return (isDryRun, removals) =>
            run.Agent.CallAsync(
                ConfigurationApi.Apply.With("dryRun", isDryRun),
                request with
                {
                    Removals = removals,
                },
                stop
            );
    }
}
