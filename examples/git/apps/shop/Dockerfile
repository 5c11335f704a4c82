FROM python:3.14-slim
RUN pip install "flask~=3.1" "gunicorn~=23.0" "psycopg[binary]~=3.2" && install -d -o nobody /uploads
WORKDIR /app
COPY shop.py .
USER nobody
CMD ["gunicorn", "--bind", "0.0.0.0:8000", "shop:app"]
