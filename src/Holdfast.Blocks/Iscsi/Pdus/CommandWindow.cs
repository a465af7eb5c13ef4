namespace Holdfast.Blocks.Iscsi.Pdus;

/// <summary>The command sequence numbers that an initiator may use (RFC 7143, 4.2.2.1).</summary>
internal sealed class CommandWindow
{
    public const int Size = 128;

    public uint ExpCmdSN { get; private set; }

    public uint MaxCmdSN { get; private set; }

    public void StartAt(uint cmdSN) => (ExpCmdSN, MaxCmdSN) = (cmdSN, cmdSN + Size - 1);

    /// <summary>Takes a place in the window. Returns false for a command outside it, which must be ignored.</summary>
    public bool TryTake(uint cmdSN)
    {
        if (cmdSN - ExpCmdSN >= MaxCmdSN + 1 - ExpCmdSN)
            return false;

        // A session has one TCP connection, so the missing commands cannot arrive later.
        if (cmdSN != ExpCmdSN)
            throw new IscsiProtocolException($"command {cmdSN} arrived instead of {ExpCmdSN}");
        ExpCmdSN++;
        return true;
    }

    public void Release() => MaxCmdSN++;
}
