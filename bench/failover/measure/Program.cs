// What bench/failover/run measures beside ./demo:
//
//   bench-failover peers CHECKOUT RUNS    the peers on the same hosts, seen by the same prober, in the same kind of line
//   bench-failover memory CHECKOUT        the product's processes in a cluster of three nodes with twenty roles
//   bench-failover idle CHECKOUT SUBJECT     processor time and disk writes of idle nodes
//   bench-failover idle-features CHECKOUT    processor time with a database, a volume and a sync
//   bench-failover stalls CHECKOUT SUBJECT   the stalls that a service survives
//
// SUBJECT is a timing profile, or pacemaker.
using System.Globalization;
using Holdfast.Bench.Failover;

switch (args)
{
    case ["peers", var checkout, var runs]:
        await Peers.PrintAsync(checkout, int.Parse(runs, CultureInfo.InvariantCulture));
        await PacemakerOutages.PrintAsync(checkout, int.Parse(runs, CultureInfo.InvariantCulture));
        return 0;
    case ["memory", var checkout]:
        await Memory.PrintAsync(checkout);
        return 0;
    case ["idle", var checkout, var subject]:
        await Stalls.PrintIdleAsync(checkout, subject);
        return 0;
    case ["idle-features", var checkout]:
        await IdleFeatures.PrintAsync(checkout);
        return 0;
    case ["stalls", var checkout, var subject]:
        await Stalls.PrintToleranceAsync(checkout, subject);
        return 0;
    default:
        Console.Error.WriteLine("usage: bench-failover peers CHECKOUT RUNS | memory CHECKOUT | idle CHECKOUT SUBJECT | idle-features CHECKOUT | stalls CHECKOUT SUBJECT");
        return 2;
}
