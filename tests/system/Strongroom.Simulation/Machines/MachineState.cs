using System.Runtime.InteropServices;

namespace Strongroom.Simulation.Machines;

/// <summary>The structure <c>shared_state</c> of simulated.c.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct MachineState
{
    public const long NoFault = 0,
        Kill = 1,
        DiskFull = 2,
        StoreFails = 3;

    public long SkippedNanoseconds;
    public long WallOffsetNanoseconds;
    public long WritesLeft;
    public long Fault;

    private static readonly nint Address = ((delegate* unmanaged<nint>)Export("machine_state"))();

    public static ref MachineState Shared => ref *(MachineState*)Address;

    public static nint Export(string name) => NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), name);
}
