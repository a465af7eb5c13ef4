using System.Diagnostics.Tracing;
using System.Reflection;

namespace Holdfast.Profile;

/// <summary>Writes each generic method that this process has to compile to a file, as a line of the profile.</summary>
internal sealed class JitRecorder(string directory) : EventListener
{
    private const EventKeywords JitEvents = (EventKeywords)0x10;

    // Without a buffer, because most processes of a test are killed.
    private readonly StreamWriter _file = new(Path.Join(directory, $"{Guid.NewGuid()}")) { AutoFlush = true };

    public override void Dispose()
    {
        base.Dispose();
        _file.Dispose();
    }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "Microsoft-Windows-DotNETRuntime")
            EnableEvents(eventSource, EventLevel.Verbose, JitEvents);
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        const uint Dynamic = 1;
        const int TierShift = 7;
        const uint Tier0 = 3;
        const uint Optimized = 2; // At once, as for a method with stackalloc. Tier 1 is a recompilation.
        if (
            eventData.EventName?.StartsWith("MethodLoadVerbose", StringComparison.Ordinal) == true
            && eventData.Payload is [ulong id, _, _, _, _, uint flags, ..]
            && (flags & Dynamic) == 0
            && ((flags >> TierShift) & 7) is Tier0 or Optimized
            && MethodBase.GetMethodFromHandle(RuntimeMethodHandle.FromIntPtr((nint)id), default) is { } method
            && (method.IsGenericMethod || method.DeclaringType is { IsGenericType: true })
        )
            _file.WriteLine(ProfileNames.LineOf(method));
    }
}
