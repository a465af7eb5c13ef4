using Holdfast.Agent.Declarations;
using Holdfast.Cli.Client;
using Holdfast.Cluster;
using Holdfast.Cluster.Jobs;
using Holdfast.Configuration;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Declarations;
using Holdfast.Management.Policies;
using Holdfast.Store;
using Holdfast.Workers.Jobs;
using PolicyText = Holdfast.Management.Policies.PolicyText;

namespace Holdfast.Cli.Declarations;

/// <summary>What can be said of a declaration without an agent: everything but what only nodes know.</summary>
internal static class DeclarationCheck
{
    // A new role takes two operations: its record and its placement.
    private const int MostNewRoles = StoreTransaction.MaxOperations / 2;

    /// <summary>Runs every check of <c>apply</c> that needs no cluster. Secrets are not read.</summary>
    public static CheckResult Check(ConfigurationFiles files)
    {
        var objects = new ObjectDocuments(files.Text);
        var others = objects is { IsEmpty: false, Others: "" } ? new CheckResult("", true, [], [], [])
            : Check(new DeclarationFile(files.Name, objects.Others));
        DeclarationProblem[] problems = [.. objects.Problems.Concat(others.Problems).Select(files.Locate)];
        return others with
        {
            File = files.Name,
            Valid = problems.Length == 0,
            Problems = problems,
            Warnings = [.. others.Warnings.Select(files.Locate)],
            Objects = [.. objects.Labels],
        };
    }

    private static CheckResult Check(DeclarationFile file)
    {
        var documents = PolicyDocuments.Of(file.Text);
        var (policies, mistakes, doubts) = PolicyText.Check(documents.Policies, file.Name, new DeclarationSchema(JobWorkers.Validate));
        var others = HasOthers(documents) ? DeclarationReader.Check(documents.Others, file.Name, JobWorkers.Validate) : null;
        List<DeclarationProblem> warnings = [.. others?.Warnings ?? [], .. doubts];
        if (others?.Roles.Length > MostNewRoles)
            warnings.Add(new("", $"defines {others.Roles.Length} roles and jobs, but one apply can create or change only about 1,000. Apply new ones in parts.", file.Name, 0, 0));
        var masks = PolicyText.FindMasks(documents.Others, file.Name);
        return Result(file, others, policies, mistakes.Concat(masks)) with { Warnings = warnings };
    }

    /// <summary>Only reads a file, for commands that need the names in it.</summary>
    public static CheckResult Read(DeclarationFile file)
    {
        var documents = PolicyDocuments.Of(file.Text);
        var (policies, mistakes) = PolicyText.Read(documents.Policies, file.Name);
        return Result(file, HasOthers(documents) ? DeclarationReader.Read(documents.Others, file.Name, nodes: null) : null, policies, mistakes);
    }

    private static bool HasOthers(PolicyDocuments documents) => documents is not { Policies.Length: > 0, Others.Length: 0 };

    private static CheckResult Result(DeclarationFile file, DeclarationResult? others, IEnumerable<Policy> policies, IEnumerable<DeclarationProblem> mistakes)
    {
        DeclarationProblem[] problems = [.. others?.Problems ?? [], .. mistakes];
        return new CheckResult(file.Name, problems.Length == 0, [.. others?.Roles.Where(role => role.Sync is null).Select(role => role.Name.Value) ?? []], problems, [.. policies.Select(policy => policy.Name)])
        {
            Jobs = [.. others?.Roles.Where(role => role.Sync is null && role.IsJobOnly()).Select(role => role.Name.Value) ?? []],
            Syncs = [.. others?.Roles.Where(role => role.Sync is not null).Select(role => role.Name.Value) ?? []],
            Calendars = [.. others?.Calendars.Select(calendar => calendar.Name) ?? []],
        };
    }

    public static HoldfastException Refusal(CheckResult result) => new(ErrorKind.Invalid, "declaration.invalid",
        result.Problems is [var only] ? only.ToString() : $"{result.File} has {result.Problems.Count} errors.\n{string.Join('\n', result.Problems)}",
        details: DeclarationErrors.Of(result.Problems).Details);
}
