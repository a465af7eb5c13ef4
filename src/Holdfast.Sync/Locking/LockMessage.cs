using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Locking;

/// <summary>The numbers are transmitted. The README explains each message. Unknown ones are ignored.</summary>
internal enum MessageKind
{
    // From the coordinator.
    Hello = 1,
    Ping = 2,
    Granted = 3,
    Denied = 4,
    Locked = 5,
    Released = 6,
    Broken = 7,

    // From an endpoint.
    Report = 20,
    Pong = 21,
    Acquire = 22,
    Claim = 23,
    Remembered = 24,
    Writer = 25,

    // From the guard to the process that started it.
    Ready = 40,
    Failed = 41,
    Warning = 42,
}

/// <summary>A frame of the lock protocol: one line of JSON.</summary>
internal sealed record LockMessage(MessageKind Kind, long Id = 0)
{
    private const int CurrentVersion = 1;
    private const int MaxNameLength = 256;

    public int Version { get; set; } = CurrentVersion;

    public string? Endpoint { get; init; }

    public byte[]? Path { get; init; }

    public string? User { get; init; }

    public int? ProcessId { get; init; }

    public DateTimeOffset Since { get; init; }

    public bool IsClosed { get; init; }

    public ulong Device { get; init; }

    public ulong Inode { get; init; }

    public string? Text { get; init; }

    public static LockMessage Of(MessageKind kind, FileLock held) =>
        new(kind, held.Id)
        {
            Endpoint = held.Endpoint,
            Path = held.Path.Bytes.ToArray(),
            User = held.User,
            ProcessId = held.ProcessId,
            Since = held.Since,
            IsClosed = held.State == LockState.Syncing,
        };

    /// <summary>Returns null for anything but a valid message of this version.</summary>
    public static LockMessage? Decode(ReadOnlySpan<byte> frame)
    {
        try
        {
            var message =
                frame.Length > ILockPeer.MaxFrameLength
                    ? null
                    : JsonSerializer.Deserialize(frame, LockJson.Default.LockMessage);
            return message is { Version: CurrentVersion } && IsName(message.Endpoint) && IsName(message.User)
                ? message
                : null;
        }
        catch (JsonException)
        {
            return null;
        }

        static bool IsName(string? text) => text is null || (text.Length <= MaxNameLength && !text.Any(char.IsControl));
    }

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, LockJson.Default.LockMessage);

    /// <summary>Returns the lock that this message describes, or null if its holder or path is invalid.</summary>
    public FileLock? ToLock(string? endpoint) =>
        endpoint is not null && SyncPath.TryCreate(Path, out var path) && !path.IsRoot
            ? new(endpoint, path, User, ProcessId, Since, IsClosed ? LockState.Syncing : LockState.Open) { Id = Id }
            : null;
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault
)]
[JsonSerializable(typeof(LockMessage))]
internal sealed partial class LockJson : JsonSerializerContext;
