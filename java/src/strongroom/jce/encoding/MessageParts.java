package strongroom.jce.encoding;

/** Counts the updates of a message. A failure discards the message, so a program must not repeat only its last call. */
public final class MessageParts {
    private final int inLastCall;
    /** Stops at inLastCall + 1. */
    private int count;
    private int discarded;

    /** {@code inLastCall} is the number of updates that the last call can contain. Mac.doFinal(input) contains one. */
    public MessageParts(int inLastCall) {
        this.inLastCall = inLastCall;
    }

    public void add() {
        count = Math.min(count + 1, inLastCall + 1);
    }

    /** Call this before the message is processed. The message counts as discarded until {@link #reset}. */
    public void end() {
        int given = count;
        count = 0;
        if (given < discarded) {
            throw new IllegalStateException("The previous call failed and discarded the message. Initialize this object again, and pass the whole message");
        }
        discarded = given;
    }

    public void reset() {
        count = 0;
        discarded = 0;
    }
}
