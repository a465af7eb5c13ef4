using System.Text.Json.Serialization;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;

namespace Holdfast.Contracts.Fleet;

/// <param name="Revision">Changes whenever the jobs do.</param>
public sealed record FleetJobList(string Revision, IReadOnlyList<FleetJob> Jobs);

/// <summary>One fleet item of a policy. It applies to each machine that matches.</summary>
/// <param name="Name">Stable and unique. Snapshots are retained by machine and job.</param>
/// <param name="Machines">A pattern of names with * and ?; null for any.</param>
/// <param name="Label">A label that the machine must have; null for any.</param>
/// <param name="Kind">files, command, machine, image, database or sqlserver.</param>
/// <param name="Schedule">Job keys, such as schedule, window, bandwidth and pre-command.</param>
/// <param name="Command">The command whose output a job of kind command saves.</param>
/// <param name="DataName">The file name of that output, or the name of a database.</param>
/// <param name="CheckSchedule">When the server checks the machine's vault; null for its default.</param>
/// <param name="Copies">The off-site vaults to which the server copies the snapshots.</param>
/// <param name="CheckRead">How much data a check reads, such as 10% or none; null for all once a month.</param>
public sealed record FleetJob(
    string Name,
    string Policy,
    string? Machines,
    string? Label,
    string Kind,
    IReadOnlyList<string> Paths,
    IReadOnlyList<string> Exclude,
    IReadOnlyDictionary<string, PropertyValue> Schedule,
    PolicyRetention Retention,
    int? RpoSeconds = null,
    bool Suspended = false,
    string? Command = null,
    string? DataName = null,
    string? Engine = null,
    string? CheckSchedule = null,
    IReadOnlyList<JobVault>? Copies = null,
    bool AllowEmpty = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? CheckRead = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? MinBytes = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        IReadOnlyDictionary<string, string>? SqlServer = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        IReadOnlyList<FleetCopyRules>? CopyRules = null
);

/// <summary>An off-site vault that a policy lists under <c>copies</c>. Any other gets every snapshot.</summary>
/// <param name="Schedule">The job keys schedule, window, zone and bandwidth.</param>
public sealed record FleetCopyRules(
    string Location,
    PolicyRetention Retention,
    IReadOnlyDictionary<string, PropertyValue> Schedule
);
