namespace Holdfast.Blocks.Nbd;

/// <summary>The header of a request in the transmission phase.</summary>
internal readonly record struct NbdRequest(ushort Flags, NbdCommand Command, ulong Cookie, ulong Offset, uint Length)
{
    public const int Size = 28;

    /// <exception cref="InvalidDataException">The rest of the stream cannot be interpreted.</exception>
    public static NbdRequest Parse(ReadOnlySpan<byte> header)
    {
        var fields = new NbdReader(header);
        NbdReader.Require(fields.U32() == NbdProtocol.RequestMagic, "a request with a wrong magic number");
        var request = new NbdRequest(fields.U16(), (NbdCommand)fields.U16(), fields.U64(), fields.U64(), fields.U32());
        NbdReader.Require(
            request.Command != NbdCommand.Write || request.Length <= NbdProtocol.MaxPayloadBytes,
            "a write that is too large"
        );
        return request;
    }

    public NbdWriter WriteTo(byte[] buffer) =>
        new NbdWriter(buffer)
            .U32(NbdProtocol.RequestMagic)
            .U16(Flags)
            .U16((ushort)Command)
            .U64(Cookie)
            .U64(Offset)
            .U32(Length);
}
