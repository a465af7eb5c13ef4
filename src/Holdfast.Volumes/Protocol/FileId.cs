using System.Runtime.InteropServices;

namespace Holdfast.Volumes.Protocol;

/// <summary>
/// Names a file on every server of a volume: the kernel's file handle, and the volume's signature of it.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct FileId(ulong HandleLow, ulong HandleHigh, ulong Signature);
