using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Management.Api;

internal sealed record ChangedSnapshot(string Before, string? After);

internal sealed record ForgottenSnapshots(string[] Forgotten, DateTimeOffset? DeleteAfter);

// What the commands print, as far as it is used here.
internal sealed record ChangedKey(string Id);

internal sealed record MadeVault(string Id, string? Warning = null);

internal sealed record Unlocked(int Removed);
