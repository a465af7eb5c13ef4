namespace Holdfast.Volumes.Server;

/// <summary>Ends the server without an answer, so that the clients retry with the next one.</summary>
internal sealed class DiskFailedException(string message) : Exception(message);
