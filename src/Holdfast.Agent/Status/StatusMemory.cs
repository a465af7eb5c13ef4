using System.Buffers;
using System.Text.Json;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Status;

/// <summary>Compares each status with the one before.</summary>
internal sealed class StatusMemory
{
    private ArrayBufferWriter<byte> _shown = new();
    private ArrayBufferWriter<byte> _spare = new();

    /// <summary>Remembers a status, and returns whether it differs.</summary>
    public bool Update(ClusterStatus status)
    {
        _spare.ResetWrittenCount();
        using (var writer = new Utf8JsonWriter(_spare))
        {
            // Renewals change the revision several times a second; only what a user would see counts as a change.
            List<NodeStatus> nodes = [.. status.Nodes.Select(node => node with { LeaseAgeMs = null })];
            JsonSerializer.Serialize(
                writer,
                status with
                {
                    Revision = 0,
                    Nodes = nodes,
                },
                ApiJson.Default.ClusterStatus
            );
        }

        (_shown, _spare) = (_spare, _shown);
        return !_shown.WrittenSpan.SequenceEqual(_spare.WrittenSpan);
    }

    /// <summary>Makes the next status differ.</summary>
    public void Forget() => _shown.ResetWrittenCount();
}
