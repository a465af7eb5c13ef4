using System.Buffers.Binary;
using System.Globalization;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>The fields of pg_control that have the same offset in every supported version.</summary>
internal sealed record ControlHeader(string SystemId, bool IsShutDown, Lsn Checkpoint)
{
    private const int StateOffset = 16;
    private const int CheckpointOffset = 32;
    private const int ShutDown = 1;
    private const int InProduction = 6;

    /// <summary>Gets whether the server accepted writes when it last changed its state.</summary>
    public bool IsInProduction { get; init; }

    /// <summary>Reads it; null if it cannot be read.</summary>
    public static ControlHeader? TryRead(string dataFolder)
    {
        try
        {
            var control = File.ReadAllBytes(Path.Combine(dataFolder, "global", "pg_control")).AsSpan();
            return control.Length < CheckpointOffset + sizeof(ulong)
                ? null
                : new(
                    BinaryPrimitives.ReadUInt64LittleEndian(control).ToString(CultureInfo.InvariantCulture),
                    BinaryPrimitives.ReadInt32LittleEndian(control[StateOffset..]) == ShutDown,
                    new(BinaryPrimitives.ReadUInt64LittleEndian(control[CheckpointOffset..]))
                )
                {
                    IsInProduction = BinaryPrimitives.ReadInt32LittleEndian(control[StateOffset..]) == InProduction,
                };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
