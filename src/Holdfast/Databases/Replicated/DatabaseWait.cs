using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;

namespace Holdfast.Cli.Databases.Replicated;

/// <summary>Waits for a replicated database, and shows each member's progress.</summary>
internal static class DatabaseWait
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ExplainInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan NoCandidateLimit = TimeSpan.FromSeconds(5);

    /// <param name="done">What has happened to it, such as <c>created</c>.</param>
    /// <exception cref="HoldfastException">It timed out, a member failed, or the role is stopped or held.</exception>
    public static async Task<ReplicatedDatabase> UntilHealthyAsync(
        Invocation run,
        string name,
        string done,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var time = run.Surroundings.Time;
        var hint = $"The members keep trying; see 'holdfast database status {name}'.";
        var (started, failures) = (time.GetTimestamp(), new MemberFailures());
        var (explained, promising) = (started, started);
        HashSet<string> shown = [];
        ReplicatedDatabase? database = null;
        await ProgressView.RunAsync(run.Report, $"Waiting for the members of database {name}…", async say =>
        {
            while (true)
            {
                database = await run.Agent.CallAsync(ReplicatedDatabaseApi.Get.At(name), cancellationToken);
                foreach (var member in database.Members)
                {
                    var line =
                        $"{member.Node}: {member.State.ToWord()}{(member.Problem is { } text ? $": {text}" : "")}";
                    if (shown.Add(line))
                        say(line);
                    if (failures.IsLasting(member.Node, member.State, time.GetElapsedTime(started)))
                    {
                        throw new HoldfastException(
                            ErrorKind.Conflict,
                            "database.member-failed",
                            $"Database {name} was {done}, but is not ready. Member {line}",
                            hint
                        );
                    }
                }

                if (database.Health == DatabaseHealth.Healthy || database.MembersReady)
                    return;
                if (database.Health == DatabaseHealth.Stopped)
                {
                    throw new HoldfastException(
                        ErrorKind.Conflict,
                        "database.stopped",
                        $"Database {name} was {done}, but it or the cluster is stopped.",
                        $"Run 'holdfast role start {name}' or 'holdfast cluster start'."
                    );
                }

                if (!HasNoCandidate(database))
                    promising = time.GetTimestamp();
                if (time.GetElapsedTime(promising) >= NoCandidateLimit)
                {
                    throw new HoldfastException(
                        ErrorKind.Conflict,
                        "database.no-primary",
                        $"Database {name} was {done}, but no member can become its primary. "
                            + string.Join(' ', database.Problems),
                        $"The role waits, and changes no data. See 'holdfast role explain {name}'."
                    );
                }

                if (time.GetElapsedTime(explained) >= ExplainInterval && database.Problems is [var reason, ..])
                {
                    explained = time.GetTimestamp();
                    if (shown.Add(reason))
                        say($"still waiting: {reason}");
                }

                if (time.GetElapsedTime(started) > limit)
                {
                    var problems = string.Join(' ', database.Problems);
                    throw new WaitTimeoutException($"Timed out after {Durations.Format(limit)}. {problems}", hint);
                }

                await Task.Delay(PollInterval, time, cancellationToken);
            }
        });
        run.Report.WarnAll(database!.Problems);
        return database;
    }

    /// <summary>Whether a new role has found only copies that need a forced promotion.</summary>
    private static bool HasNoCandidate(ReplicatedDatabase database) =>
        database.SystemId is null
        && database.Members.Any(member => member.State == DatabaseMemberState.Standby)
        && database.Members.All(member =>
            member
                is {
                    IsStale: false,
                    CanTakeOver: false,
                    State: DatabaseMemberState.Standby or DatabaseMemberState.Stopped
                }
        );
}
