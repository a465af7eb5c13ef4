using Microsoft.Diagnostics.Runtime;

namespace Holdfast.TestRunner;

/// <summary>Prints what a .NET process is waiting for. It suspends the process, and can block on its memory.</summary>
internal static class ManagedStacks
{
    /// <summary>The runner's option that runs this in a process of its own.</summary>
    public const string Option = "--stacks";

    private const int CompletedFlags = 0x1600000; // Of a Task: faulted, canceled, and ran to completion.

    public static void Write(int processId, TextWriter output)
    {
        using var target = DataTarget.AttachToProcess(processId, suspend: true);
        using var runtime = target.ClrVersions.Single().CreateRuntime();
        foreach (var thread in runtime.Threads.Where(thread => thread.IsAlive))
        {
            output.WriteLine($"Thread {thread.OSThreadId}");
            foreach (var method in thread.EnumerateStackTrace().Take(100).Select(frame => frame.Method))
            {
                if (method is not null)
                    output.WriteLine($"  at {method.Signature}");
            }
        }

        // An awaiting method is on no thread. Its state is the number of the await, and negative once it has ended.
        output.WriteLine("Awaiting methods");
        foreach (var box in runtime.Heap.EnumerateObjects())
        {
            if (
                box.Type?.Name?.Contains("+AsyncStateMachineBox<", StringComparison.Ordinal) == true
                && box.Type.GetFieldByName("StateMachine") is { IsValueType: true }
                && box.ReadValueTypeField("StateMachine") is var machine
                && machine.Type?.GetFieldByName("<>1__state") is not null
                && machine.ReadField<int>("<>1__state") is >= 0 and var state
                && (box.ReadField<int>("m_stateFlags") & CompletedFlags) == 0
            )
                output.WriteLine($"  {machine.Type.Name}, at await {state}");
        }
    }
}
