using System.Text.Json.Serialization;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace Holdfast;

/// <summary>The facts of an error that programs act on. Any can be missing, because older nodes send none.</summary>
/// <param name="Action">What the hint advises, for clients without a command line.</param>
/// <param name="InvalidKeys">Every problem that a validation error lists.</param>
/// <param name="Errno">The Linux error number of the cause.</param>
public sealed record ErrorDetails(
    [property: JsonIgnore(Condition = WhenWritingNull)] SuggestedAction? Action = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] IReadOnlyList<InvalidKey>? InvalidKeys = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] IReadOnlyList<ReusedTimeline>? ReusedTimelines = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] int? Errno = null
);

/// <param name="Key">A path such as <c>things[0].name</c>; empty for the whole document.</param>
public sealed record InvalidKey(string Key, string Message);

/// <summary>A PostgreSQL timeline that two servers wrote, and the last snapshot of the earlier one.</summary>
public sealed record ReusedTimeline(uint Timeline, string UntilSnapshot);
