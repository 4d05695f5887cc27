package flagsmesh;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The body of a response. Reading fails after a time without data, for which HttpClient has no option. */
final class TimedBody extends InputStream implements HttpResponse.BodySubscriber<TimedBody> {
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    /** An empty item stands for the end. */
    private final BlockingQueue<Optional<List<ByteBuffer>>> arrived = new LinkedBlockingQueue<>();

    private final Queue<ByteBuffer> unread = new ArrayDeque<>();
    private volatile Throwable failure;
    private boolean hasEnded;
    long timeoutMs;

    TimedBody(long timeoutMs) {
        this.timeoutMs = timeoutMs;
    }

    @Override
    public CompletionStage<TimedBody> getBody() {
        return CompletableFuture.completedFuture(this);
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
        subscription.complete(started);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        arrived.add(Optional.of(buffers));
    }

    @Override
    public void onError(Throwable error) {
        failure = error;
        onComplete();
    }

    @Override
    public void onComplete() {
        arrived.add(Optional.empty());
    }

    @Override
    public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        while (unread.isEmpty() && !hasEnded) receive();
        ByteBuffer first = unread.peek();
        if (first == null && failure != null) throw new IOException(failure);
        if (first == null) return -1;
        int count = Math.min(length, first.remaining());
        if (!first.get(target, offset, count).hasRemaining()) unread.remove();
        return count;
    }

    private void receive() throws IOException {
        subscription.thenAccept(started -> started.request(1));
        try {
            var next = arrived.poll(timeoutMs, TimeUnit.MILLISECONDS);
            if (next == null) throw new HttpTimeoutException("the node does not respond in time");
            hasEnded = next.isEmpty();
            next.orElse(List.of()).stream().filter(ByteBuffer::hasRemaining).forEach(unread::add);
        } catch (InterruptedException interrupt) {
            throw Transport.interrupted();
        }
    }

    @Override
    public void close() {
        if (!hasEnded) subscription.thenAccept(Flow.Subscription::cancel);
    }
}
