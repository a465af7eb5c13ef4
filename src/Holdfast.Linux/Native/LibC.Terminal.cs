using System.Runtime.InteropServices;

namespace Holdfast.Linux.Native;

public static unsafe partial class LibC
{
    [LibraryImport("libc", SetLastError = true)]
    internal static partial int tcgetattr(int fd, [Out] byte[] termios);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int tcsetattr(int fd, int when, [In] byte[] termios);

    [LibraryImport("libc")]
    internal static partial void cfmakeraw([In, Out] byte[] termios);
}
