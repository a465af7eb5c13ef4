namespace Holdfast.Contracts.Helpers.Jobs;

/// <summary>The answer to a claim, to a checkpoint with a number, or to the question whether another attempt is over: one line on the worker's standard input. It may come more than once.</summary>
/// <param name="Snapshot">What was claimed; null when a checkpoint is answered.</param>
/// <param name="Granted">Whether it may go on. If not, another attempt is at the run: this one must write nothing more and end.</param>
/// <param name="Reason">Why not.</param>
/// <param name="Checkpoint">The checkpoint that is answered, and with it all before it: the next attempt goes on from there.</param>
/// <param name="Assignment">What the worker is to do, said again by an agent that found it at work: whoever had not read the first line when the agent before ended never will. To all others it says nothing.</param>
/// <param name="Party">The attempt that was asked about; granted means that it is over, and its lock may go.</param>
/// <param name="Freeze">The freeze request that is answered; granted means that no disk was thawed early.</param>
public sealed record WorkerAnswer(string? Snapshot, bool Granted, string? Reason = null, int? Checkpoint = null, WorkerAssignment? Assignment = null, string? Party = null, int? Freeze = null);
