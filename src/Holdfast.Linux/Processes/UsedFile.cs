namespace Holdfast.Linux.Processes;

/// <summary>An open file of a process, or its working directory.</summary>
/// <param name="Path">Its name in the process's mount namespace.</param>
/// <param name="Device">The major and minor number of its file system.</param>
public sealed record UsedFile(string Path, string? Device, bool IsDirectory, bool IsWritable);
