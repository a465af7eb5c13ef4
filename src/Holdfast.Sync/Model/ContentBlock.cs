namespace Holdfast.Sync.Model;

/// <summary>
/// One message of a content stream: many small files, or part of a large one. Only endpoints know the format (zstd
/// frames, holes, references to the receiver's chunks, digests, per-file errors). Sessions and transports relay it.
/// </summary>
/// <param name="Data">At most <see cref="MaxLength"/> bytes, valid only until the consumer asks for the next block.</param>
/// <param name="FileBytes">How many bytes of the files it stands for, including holes and reused chunks.</param>
public readonly record struct ContentBlock(ReadOnlyMemory<byte> Data, long FileBytes)
{
    public const int MaxLength = 2 << 20;

    /// <summary>Gets the part of an open file that its last record stands for. It is never transmitted.</summary>
    internal Deltas.SharedRange? Shared { get; init; }
}

/// <summary>Asks for a file's content.</summary>
/// <param name="Signature">What the receiver already has, from <see cref="ISyncEndpoint.SignAsync"/>; may be empty.</param>
/// <param name="Size">The length that the plan saw, which is all that is sent of a growing file; 0 if unknown.</param>
public readonly record struct ContentRequest(EntryReference File, ReadOnlyMemory<byte> Signature, long Size = 0)
{
    public const int MaxSignatureLength = 4 << 20;

    /// <summary>Gets whether the blocks go straight to an endpoint in this process. It is never transmitted.</summary>
    internal bool IsLocal { get; init; }
}
