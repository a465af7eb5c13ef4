using System.Collections.Concurrent;
using System.Diagnostics;

namespace Holdfast.Store.Tests.Etcd;

/// <summary>A process that ends with the test process, whatever ends that.</summary>
public sealed class MemberProcess : IDisposable
{
    // The signal of a parent's death follows the thread that started the child, so that thread must live as long as we do.
    private static readonly BlockingCollection<Action> Starts = [];

    private readonly TestProcess _process;
    private readonly string _log;

    static MemberProcess()
    {
        new Thread(() =>
        {
            foreach (var start in Starts.GetConsumingEnumerable())
            {
                start();
            }
        })
        { IsBackground = true, Name = "launcher" }.Start();
    }

    private MemberProcess(TestProcess process, string log) => (_process, _log) = (process, log);

    public string LogTail => string.Join('\n', File.ReadLines(_log).TakeLast(10));

    public bool HasExited => _process.HasExited;

    public static MemberProcess Start(string program, IEnumerable<string> arguments, string log)
    {
        var started = new TaskCompletionSource<MemberProcess>();
        Starts.Add(() =>
        {
            try
            {
                // The shell is replaced by setpriv and that by the program: one process, one id.
                var start = new ProcessStartInfo("/bin/sh") { ArgumentList = { "-c", "log=$1; shift; exec setpriv --pdeathsig KILL -- \"$@\" >>\"$log\" 2>&1 </dev/null", "sh", log, program } };
                foreach (var argument in arguments)
                {
                    start.ArgumentList.Add(argument);
                }

                started.SetResult(new MemberProcess(TestProcess.Start(start), log));
            }
            catch (Exception e)
            {
                started.SetException(e);
            }
        });
        return started.Task.GetAwaiter().GetResult();
    }

    /// <summary>Has it stand still, and returns when it does: on a busy machine it may still answer after the signal.</summary>
    public void Stop()
    {
        Signal(ProcessSignal.Stop);
        Wait.Until(() => Directory.EnumerateFiles($"/proc/{_process.Id}/task", "stat", new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 1 }).All(IsStopped), "every thread to stop");
    }

    private static bool IsStopped(string stat)
    {
        try
        {
            var text = File.ReadAllText(stat);
            return text[text.LastIndexOf(')') + 2] is 'T' or 't' or 'Z' or 'X'; // proc(5): the state stands after the name, which may hold anything.
        }
        catch (IOException)
        {
            return true; // A thread that is gone.
        }
    }

    public void Continue() => Signal(ProcessSignal.Continue);

    /// <summary>Asks it to drop everything at once, its children too (SIGQUIT).</summary>
    public void Quit()
    {
        Signal(ProcessSignal.Quit);
        _process.WaitForExit();
    }

    public void Kill()
    {
        _process.Signal(ProcessSignal.Kill);
        _process.WaitForExit();
    }

    public void Dispose() => _process.Dispose();

    private void Signal(ProcessSignal signal)
    {
        Assert.False(HasExited, "The process has exited.");
        _process.Signal(signal);
    }
}
