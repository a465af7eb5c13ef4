using System.Runtime.InteropServices;

namespace Holdfast.Linux.Fuse;

/// <summary>Fails a request with an errno. It is an answer, so it is not reported as an error.</summary>
public sealed class FuseException(int number) : Exception(Marshal.GetPInvokeErrorMessage(number))
{
    public int Number => number;

    /// <summary>Returns the exception for the libc call that just failed.</summary>
    public static FuseException Last() => new(Marshal.GetLastPInvokeError());
}
