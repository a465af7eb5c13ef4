using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Holdfast.Linux.Native;

/// <summary>The numbers by which Linux says why a call on a file failed.</summary>
public static class Errno
{
    public const int NotPermitted = 1;
    public const int NoSuchFile = 2;
    public const int Interrupted = 4;
    public const int InputOutput = 5;
    public const int NoSuchAddress = 6;
    public const int BadDescriptor = 9;
    public const int WouldBlock = 11;
    public const int AccessDenied = 13;
    public const int Busy = 16;
    public const int Exists = 17;
    public const int CrossDevice = 18;
    public const int NotAFolder = 20;
    public const int IsAFolder = 21;
    public const int InvalidArgument = 22;
    public const int NoSuchIoctl = 25;
    public const int NoSpace = 28;
    public const int ReadOnlyFileSystem = 30;
    public const int OutOfRange = 34;
    public const int NameTooLong = 36;
    public const int NotImplemented = 38;
    public const int NotEmpty = 39;
    public const int NoData = 61;
    public const int BadMessage = 74;
    public const int NotSupported = 95;
    public const int NotConnected = 107;
    public const int Stale = 116;
    public const int Corrupt = 117;
    public const int QuotaExceeded = 122;

    /// <summary>The exception for the last libc call that failed.</summary>
    public static Win32Exception Failure(string what) => new(Marshal.GetLastPInvokeError(), $"{what}: {Marshal.GetLastPInvokeErrorMessage()}");

    /// <summary>The number behind an exception of .NET's file API, 0 when there is none.</summary>
    public static int Of(Exception exception) => exception switch
    {
        FileNotFoundException or DirectoryNotFoundException => NoSuchFile,
        UnauthorizedAccessException { InnerException: IOException inner } => inner.HResult,
        UnauthorizedAccessException => AccessDenied,
        IOException => exception.HResult,
        _ => 0,
    };
}
