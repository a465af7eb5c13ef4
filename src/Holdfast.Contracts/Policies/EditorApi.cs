using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Policies;

/// <summary>What the console's forms look up. None of it changes anything.</summary>
public static class EditorApi
{
    private static readonly ApiGroup Group = new(ApiArea.Policies, ApiServers.Rest);

    public static Contract<Inventory> GetInventory =>
        new(Group, "/inventory", "Lists the volumes and replicated databases that a policy can protect.");

    public static Contract<DirectoryListing> ListDirectories =>
        new(Group, "/machines/{name}/directories", "Lists up to 1,000 subdirectories on a machine.", Reveals)
        {
            Query =
            [
                ("path", "The absolute path of a directory. The default is /."),
                ("user", "The account whose permissions apply. The default is the agent's."),
            ],
        };

    public static Contract<IReadOnlyList<RunningDatabase>> ListDatabaseServers =>
        new(Group, "/machines/{name}/database-servers", "Lists the database servers that run on a machine.", Reveals);

    public static Contract<ScheduleRuns> GetScheduleRuns =>
        new(Group, "/schedule-runs", "Returns the next times at which a schedule is due.")
        {
            Query = [("when", "A schedule, as in a job."), ("zone", "Its time zone. The default is UTC.")],
        };

    public static Contract<Policy, PolicyYaml> FormatPolicy =>
        new(Group, "POST /policy-yaml/format", Inspects, [], "Converts a policy to the configuration file format.");

    public static Contract<string, Policy> ParsePolicy =>
        new(Group, "POST /policy-yaml/parse", Inspects, [], "Reads one policy in the configuration file format.");
}
