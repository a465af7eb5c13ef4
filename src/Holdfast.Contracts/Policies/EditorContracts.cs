namespace Holdfast.Contracts.Policies;

/// <summary>What a policy can name.</summary>
/// <param name="Account">The account of the agent: root, or the user who started a development cluster.</param>
public sealed record Inventory(string Account, IReadOnlyList<InventoryItem> Items);

/// <summary>A volume, shared volume or replicated database.</summary>
/// <param name="Node">Its machine; null if it follows a role.</param>
public sealed record InventoryItem(ThingKind Kind, string Name, string? Node, string? FileSystem);

/// <summary>The next due times of a schedule that starts now, before calendars, windows and jitter apply.</summary>
/// <param name="Problem">Why the schedule is invalid.</param>
public sealed record ScheduleRuns(IReadOnlyList<DateTimeOffset> Runs, string? Problem);

/// <summary>A policy as <c>holdfast apply</c> reads it.</summary>
public sealed record PolicyYaml(string Yaml);
