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
}

/// <summary>Asks for a file's content.</summary>
/// <param name="Signature">What the receiver already has, from <see cref="ISyncEndpoint.SignAsync"/>; may be empty.</param>
public readonly record struct ContentRequest(EntryReference File, ReadOnlyMemory<byte> Signature)
{
    public const int MaxSignatureLength = 4 << 20;
}
