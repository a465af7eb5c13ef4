using Holdfast.Leash.Core;
using Holdfast.Leash.Guarding;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Suspension;

namespace Holdfast.Leash.Serving;

/// <summary>
/// What the parts of the running leash share: the core behind its gate, the queue, and the way to tell the agent.
/// The gate is held only for decisions and for calls that cannot block (signals, polls); never across an effect.
/// </summary>
internal sealed class LeashShell(LeashSettings settings, LeashCore core, Reactor reactor)
{
    public LeashSettings Settings { get; } = settings;

    public LeashCore Core { get; } = core;

    /// <summary>Gets or sets K: what the agent says of the leases that it has, until then the settings'. Under the gate.</summary>
    public TimeSpan KillTime { get => Core.KillTime; set => Core.KillTime = value; }

    /// <summary>Gets the cgroup of the roles' processes; null when this machine has none to offer.</summary>
    public RoleGroup? RoleGroup { get; init; }

    /// <summary>Gets or sets the watchdog; null when there is none.</summary>
    public Watchdog? Watchdog { get; set; }

    public Lock Gate { get; } = new();

    public Reactor Reactor { get; } = reactor;

    /// <summary>Gets the thread that starts every child, because parent-death signals follow the thread. Apart from the queue: a program's first pages may lie on a disk that hangs.</summary>
    public Worker Starts { get; } = new("starts", reactor);

    /// <summary>Gets or sets who is told what happens.</summary>
    public Action<LeashEvent> Tell { get; set; } = _ => { };

    /// <summary>Gets or sets what wakes the guard's threads.</summary>
    public Action WakeGuards { get; set; } = () => { };

    /// <summary>Gets or sets what ends the leash in order.</summary>
    public Action End { get; set; } = () => { };

    /// <summary>Asks the core under the gate, at this instant.</summary>
    public Refusal? Ask(Func<LeashCore, LeashInstant, Refusal?> question)
    {
        lock (Gate) return question(Core, BootClock.Now);
    }

    /// <summary>Takes an effect off the list; it is verified gone.</summary>
    public void Remove(UnitEntry entry)
    {
        lock (Gate)
        {
            entry.Gone = true;
            Core.Remove(entry);
        }

        WakeGuards(); // It may have been the last that a sweep waited for.
    }

    /// <summary>Makes a step that may block on a thread of its own, and finishes on the queue.</summary>
    public void Aside<T>(string name, Func<T> step, Action<T> finish)
    {
        // A role that forks without end can leave no room for another thread; then this waits for its turn on one that is there.
        if (!Threads.TryStart(name, Make)) Starts.Do(Make);

        void Make()
        {
            var result = step();
            Reactor.Post(() => finish(result));
        }
    }
}
