using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>The metadata change that is about to be made: a name, and what it refers to before the change.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct Intent
{
    public Guid Session;
    public Request Request;

    /// <summary>
    /// The file behind the name; for an extended attribute that exists, its file. Zero if there is none.
    /// </summary>
    public FileId Before;
    public TerminatedName Name;

    [InlineArray(Names.MaxLength + 1)]
    public struct TerminatedName
    {
        private byte _first;
    }
}
